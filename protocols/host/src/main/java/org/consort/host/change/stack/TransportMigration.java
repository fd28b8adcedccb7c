package org.consort.host.change.stack;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.View;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.StackEntry;
import org.consort.host.durable.recovery.TransportRedirect;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.epochs.StackVote;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.peers.NetworkPaths;
import org.consort.host.kernel.peers.SilenceDetector;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;

/**
 * Moves this member to a proposed transport as part of a stack change. It opens an endpoint on that transport,
 * announces the address with a log entry, and opens links with all members in both directions. Only then does the
 * member agree to the change; otherwise it refuses and names the missing link. The group's current links stay untouched
 * until {@link #commit}. {@link StackChange} runs the vote. Runs on the group's thread.
 */
final class TransportMigration {

    private static final Logger LOG = PlainTextLogger.of(TransportMigration.class);

    /**
     * The result of checking whether this member can run a proposed stack or transport: either ready, or the reason for
     * a refusal.
     */
    record Readiness(Optional<String> refusal) {
        static final Readiness READY = new Readiness(Optional.empty());

        static Readiness refused(String why) {
            return new Readiness(Optional.of(why));
        }
    }

    private final MemberContext context;
    private final GroupState state;
    private final Membership membership;
    private final NetworkPaths paths;
    private final SilenceDetector silence;
    private final Function<StackEntry, CompletableFuture<Outcome<ByteBuffer>>> log;
    private final long retryNanos;
    private long token;
    private String to = "";
    private Optional<String> failure = Optional.empty();
    private Optional<Transport> found = Optional.empty();
    private boolean ours;
    private boolean announced;
    private long announceNanos = Long.MIN_VALUE;
    private long waitedNanos;
    private long lastCheckNanos;
    private long inView;
    private int fewestMissing;

    TransportMigration(
            MemberContext context,
            GroupState state,
            Membership membership,
            NetworkPaths paths,
            SilenceDetector silence,
            Function<StackEntry, CompletableFuture<Outcome<ByteBuffer>>> log) {
        this.context = context;
        this.state = state;
        this.membership = membership;
        this.paths = paths;
        this.silence = silence;
        this.log = log;
        this.retryNanos = context.settings().timing().heartbeatNanos();
    }

    /**
     * Starts preparing the transport of a proposal that was delivered. Does nothing further if the proposal keeps the
     * current transport.
     */
    void begin(long proposal, String transport) {
        if (token == proposal && !to.isEmpty()) {
            return;
        }
        drop();
        token = proposal;
        if (transport.equals(state.mainPath().transport)) {
            return;
        }
        to = transport;
        paths.setMigrationTarget(to);
        if (!context.modules().hasTransport(to)) {
            failure = Optional.of("it has no transport '" + to + "', only "
                    + new TreeSet<>(context.modules().openTransports().keySet())
                    + ": configure one with that name there");
            return;
        }
        lastCheckNanos = context.now();
        waitedNanos = 0;
        ours = paths.at(to).isEmpty();
        // The transport is opened on a worker thread, because opening it binds a port and may block.
        context.executors().workers().execute(() -> find(proposal, transport));
    }

    private void find(long proposal, String name) {
        try {
            Transport transport = TransportRedirect.openOther(context, name);
            context.execute(() -> {
                if (token == proposal) {
                    found = Optional.of(transport);
                }
            });
        } catch (RuntimeException e) {
            context.execute(() -> {
                if (token == proposal) {
                    failure = Optional.of("its transport '" + name + "' can't be opened: " + e.getMessage());
                }
            });
        }
    }

    /**
     * Advances the preparation, and returns whether this member is ready to use the proposed transport in the given
     * view. Returns empty while that is not known yet.
     */
    Optional<Readiness> readiness(View view, Map<Integer, String> endpoints) {
        if (to.isEmpty()) {
            return Optional.of(Readiness.READY);
        }
        if (failure.isPresent()) {
            return failure.map(Readiness::refused);
        }
        passTime();
        Optional<NetworkPath> path = open();
        if (path.isEmpty()) {
            return isWithinTimeout()
                    ? Optional.empty()
                    : Optional.of(Readiness.refused("its transport '" + to + "' did not open a channel in time"));
        }
        announce(path.get(), endpoints);
        return linked(path.get(), view, endpoints);
    }

    /**
     * Adds the time since the last check to the waiting time. Pauses of this node are left out, because the links that
     * it waits for could not come up meanwhile.
     */
    private void passTime() {
        long now = context.now();
        waitedNanos += Math.min(now - lastCheckNanos, retryNanos);
        lastCheckNanos = now;
    }

    /**
     * Returns true while the waiting time is less than twice the current suspicion timeout. That timeout adapts to slow
     * members, whose links also take longer to come up.
     */
    private boolean isWithinTimeout() {
        return waitedNanos < 2 * silence.timeoutNanos();
    }

    private Optional<NetworkPath> open() {
        Optional<NetworkPath> path = paths.at(to);
        if (path.isEmpty()) {
            // Right after a transport change, the channel of the previous path may still be open. Opening then fails,
            // and is retried later.
            found.ifPresent(transport -> paths.open(to, transport));
        }
        return path;
    }

    private void announce(NetworkPath path, Map<Integer, String> endpoints) {
        boolean told = path.address.equals(endpoints.get(state.ordinal()));
        if (announced || told || context.now() < announceNanos) {
            return;
        }
        announced = true;
        long proposal = token;
        log.apply(new StackEntry.Endpoint(proposal, path.address)).thenAccept(outcome -> {
            if (outcome instanceof Outcome.NotExecuted<?>) {
                context.execute(() -> {
                    announced &= token != proposal;
                    announceNanos = context.now() + retryNanos;
                });
            }
        });
    }

    private Optional<Readiness> linked(NetworkPath path, View view, Map<Integer, String> endpoints) {
        List<String> missing = new ArrayList<>();
        boolean allOpen = endpoints.containsKey(state.ordinal());
        for (Member member : view.members()) {
            String address = endpoints.get(member.ordinal());
            if (address == null) {
                allOpen = false;
            } else if (!member.id().equals(context.self())) {
                path.connect(member.id(), address);
                if (!path.leadsTo(member.id())) {
                    missing.add("to " + member.name() + " at " + address);
                } else if (!path.leadsFrom(member.id())) {
                    missing.add("from " + member.name() + " at " + address);
                }
            }
        }
        if (!allOpen || inView != view.number()) {
            // The timeout does not run until all members have an endpoint. A member without one refuses the change
            // itself, or is removed from the view.
            inView = view.number();
            fewestMissing = Integer.MAX_VALUE;
            waitedNanos = 0;
            return Optional.empty();
        }
        if (missing.isEmpty()) {
            return Optional.of(Readiness.READY);
        }
        if (missing.size() < fewestMissing) {
            // More links have come up, so the timeout starts again.
            fewestMissing = missing.size();
            waitedNanos = 0;
        }
        return isWithinTimeout()
                ? Optional.empty()
                : Optional.of(Readiness.refused(
                        "it has no link over transport '" + to + "' " + String.join(", nor ", missing)));
    }

    /**
     * Switches the group to the given network path, after the change was decided and its epoch has ended. Returns false
     * if the group already uses that path.
     */
    boolean commit(StackVote.Decision.Change change, NetworkPath path) {
        boolean migrates = path != paths.main();
        if (migrates) {
            membership.moved(change.moved(state.view()));
            paths.switchTo(path, state.view());
        }
        paths.clearMigrationTarget();
        to = "";
        token = 0;
        return migrates;
    }

    /** Cancels the migration, so that the group stays on its current transport. */
    void drop() {
        if (!to.isEmpty()) {
            LOG.info("group={} transport={} not needed", context.name(), to);
            paths.clearMigrationTarget();
            if (ours) {
                paths.at(to).ifPresent(paths::drop);
            }
        }
        to = "";
        token = 0;
        failure = Optional.empty();
        found = Optional.empty();
        announced = false;
    }
}
