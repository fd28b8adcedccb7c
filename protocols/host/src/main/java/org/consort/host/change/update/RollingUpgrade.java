package org.consort.host.change.update;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.host.kernel.log.VersionLevels.Announcement;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteWriter;
import org.consort.spi.WireVersion;
import org.slf4j.Logger;

/**
 * Handles this member's part in a rolling upgrade. It announces the member's installed versions in the log if they
 * differ from the group's {@link VersionLevels}, and submits an operator's request to raise the levels. Runs on the
 * group's thread.
 */
public final class RollingUpgrade implements MembershipListener {

    private static final Logger LOG = PlainTextLogger.of(RollingUpgrade.class);

    private final MemberContext context;
    private final GroupState state;
    private final MemberModels models;
    private final SubmissionQueue submissions;
    private final Set<String> withdrawn = new HashSet<>();
    private Map<String, WireVersion> installed = Map.of();
    private volatile boolean mustRepeat;

    public RollingUpgrade(MemberContext context, GroupState state, MemberModels models, SubmissionQueue submissions) {
        this.context = context;
        this.state = state;
        this.models = models;
        this.submissions = submissions;
    }

    @Override
    public void joined(View view) {
        models.followLevels();
        installed = state.machines().versions();
        publish();
        announceIfAhead();
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        // The announcement lists the members that this node accepts as operators, and a new member may be one of them.
        announceIfAhead();
    }

    /**
     * Announces the installed versions again if a bundle update has changed them. Called at every tick while this node
     * is a member.
     */
    public void tick() {
        Map<String, WireVersion> now = state.machines().versions();
        if (!withdrawn.isEmpty()) {
            now = new TreeMap<>(now);
            now.keySet()
                    .removeIf(
                            name -> withdrawn.contains(name) && !state.levels().has(name));
        }
        if (mustRepeat || !installed.equals(now)) {
            installed = now;
            publish();
            announce();
        }
    }

    /**
     * Withdraws a model whose bundle is stopping, until {@link #endWithdrawal} is called. If the group does not use the
     * model yet, this announces that the model can't be added.
     */
    void withdraw(String model) {
        withdrawn.add(model);
        tick();
    }

    void endWithdrawal(String model) {
        withdrawn.remove(model);
    }

    private void announceIfAhead() {
        if (!installed.equals(state.levels().all())) {
            announce();
        }
    }

    private void announce() {
        mustRepeat = false;
        List<String> operators = state.view().members().stream()
                .map(Member::name)
                .filter(context.security()::mayChange)
                .toList();
        submit(new Announcement(installed, operators).entry()).thenAccept(outcome -> {
            if (!(outcome instanceof Outcome.Done)) {
                mustRepeat = true;
            }
        });
    }

    /** See {@link org.consort.GroupAdmin#raiseVersionLevels}. */
    public void raise(CompletableFuture<Outcome<List<VersionLevel>>> outcome) {
        Optional<Outcome<List<VersionLevel>>> refusal = refusal();
        if (refusal.isPresent()) {
            context.executors().callbacks().execute(() -> outcome.complete(refusal.get()));
            return;
        }
        tick();
        submit(VersionLevels.raiseEntry(state.view()))
                .thenAccept(
                        result -> context.executors().callbacks().complete(() -> outcome.complete(outcomeOf(result))));
    }

    private Optional<Outcome<List<VersionLevel>>> refusal() {
        String self = context.self().name();
        if (!context.isServing() || !state.knowsVoters()) {
            return Optional.of(new Outcome.NotExecuted<>(
                    Outcome.Reason.NOT_A_MEMBER,
                    "this node has not joined the group yet: "
                            + context.status().stateDetail()));
        }
        if (!context.security().mayChange(self)) {
            return Optional.of(refused(context.security().onlyOperators(self)));
        }
        return state.voters().ids().stream()
                .filter(voter -> voter.memberOf(state.view()).isEmpty())
                .findFirst()
                .map(voter -> "voter " + voter.name()
                        + " is missing, so its version is unknown: start it, or remove it with 'consort voters'")
                .or(() -> state.missingModel().map(why -> why + "; try again"))
                .map(RollingUpgrade::refused);
    }

    private Outcome<List<VersionLevel>> outcomeOf(Outcome<ByteBuffer> result) {
        if (!(result instanceof Outcome.Done<ByteBuffer> done)) {
            return ((Outcome.Failure<ByteBuffer>) result).asFailure();
        }
        return done.value().hasRemaining()
                ? refused(StandardCharsets.UTF_8.decode(done.value()).toString())
                : new Outcome.Done<>(done.receipt(), context.status().versions());
    }

    private static Outcome<List<VersionLevel>> refused(String why) {
        return new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, why);
    }

    private CompletableFuture<Outcome<ByteBuffer>> submit(ByteWriter entry) {
        return submissions.submit(Entries.VERSIONS, Entries.MESSAGE_TARGET, entry.buffer(), Delivery.ATOMIC);
    }

    /** See {@link org.consort.host.kernel.log.LogApplier.HostEntries#levelsRaised}. */
    public void levelsRaised() {
        state.machines().check(state.levels()).ifPresent(why -> {
            throw new IllegalStateException(why);
        });
        models.followLevels();
        LOG.info(
                "group={} version.levels={}",
                context.name(),
                new TreeMap<>(state.levels().all()));
        if (context.isServing()) {
            publish();
        }
    }

    private void publish() {
        context.status()
                .versions(installed.entrySet().stream()
                        .map(each -> new VersionLevel(
                                each.getKey(),
                                state.levels().level(each.getKey()),
                                each.getValue().minor()))
                        .toList());
    }
}
