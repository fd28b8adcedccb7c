package org.consort.host.admission.copies;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.base.wire.LastView;
import org.consort.host.durable.storage.LastViewFile;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.state.MissingMembers;
import org.consort.host.retained.RetainedState;
import org.consort.internal.InvariantViolation;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Keeps this member's {@link CrashReport} up to date in the two places from which it is sent: the crash reporter, and
 * the last-view file. Runs on the group's thread.
 */
public final class OwnCrashReport implements MembershipListener {

    private static final Logger LOG = PlainTextLogger.of(OwnCrashReport.class);
    private static final long RETRY_NANOS = 1_000_000_000L;
    /**
     * How often the reporter's signed message is renewed. This is much shorter than the time for which a certificate
     * stays valid after it was replaced.
     */
    private static final long RENEWAL_NANOS = 600_000_000_000L;

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final Peers peers;
    private final Disk disk;
    private final LastViewFile file;
    private final ReporterClient reporter;
    private final boolean keepsFiles;
    private final Set<MemberId> leftOut = new HashSet<>();
    private final Set<MemberId> recordedLeftOut = new HashSet<>();
    private Set<MemberId> recordedMissing = Set.of();

    private long number;
    private boolean writing;
    private boolean changed;
    private boolean isReporterRequired;
    private boolean isReporterReady;
    private boolean prepared;
    private Runnable whenPrepared = () -> {};
    private Optional<CrashReport> end = Optional.empty();
    private volatile boolean closed;
    /** True if the last attempt to write the last-view file failed. */
    private volatile boolean unstored;

    private long nextRenewalNanos = Long.MIN_VALUE;
    private int securityVersion;

    /**
     * One update of the crash reporter's message and of the last-view file.
     *
     * @param post passes the message to the reporter
     */
    private record Update(Set<MemberId> leftOut, Set<MemberId> missing, LastView last, Runnable post) {}

    public OwnCrashReport(MemberContext context, GroupState state, RetainedState retained, Peers peers, Disk disk) {
        this.context = context;
        this.state = state;
        this.retained = retained;
        this.peers = peers;
        this.disk = disk;
        this.file = new LastViewFile(disk);
        this.reporter = new ReporterClient(context, state);
        this.keepsFiles = context.environment().keepsFiles();
    }

    /** Starts the crash reporter if the configured stack needs it, so that the admission need not wait for it. */
    public void begin() {
        reporter.prepare();
    }

    /**
     * Returns true if this node's crash report is in place, so that the members would receive it if this node died
     * right after its admission. Otherwise starts preparing the report, and runs {@code then} as soon as that is done.
     * Called before this node asks to be admitted.
     */
    public boolean isPrepared(Runnable then) {
        whenPrepared = then;
        if (!prepared && !writing) {
            write();
        }
        return prepared;
    }

    /**
     * Makes the crash reporter hold this member's report from now on, even if the group is durable, unless the settings
     * forbid that. Returns true once that is done. Does not wait for the disk.
     */
    public boolean requireReporter() {
        if (!isReporterRequired) {
            isReporterRequired = true;
            reporter.require();
            Runnable post = reporter.posting(report());
            context.executors().records().execute(() -> {
                post.run();
                context.execute(() -> isReporterReady = true);
            });
        }
        return isReporterReady;
    }

    @Override
    public void joined(View view) {
        entered(view);
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        entered(view);
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        // Forgets the recorded exclusions. A member in the new epoch has applied every decision of the previous epoch,
        // whose protocol can no longer report that it includes the member again.
        leftOut.clear();
        recordedLeftOut.clear();
        entered(view);
    }

    @Override
    public void protocolReplaced(View view) {
        entered(view);
    }

    /** Updates the crash report after this member has entered a new view or epoch. */
    private void entered(View view) {
        if (view.number() != number) {
            number = view.number();
            leftOut.clear();
            recordedLeftOut.clear();
        }
        state.missing().entered(view);
        write();
    }

    /**
     * Records on disk that a joiner may have the group's state, so that this node would remember it after a crash.
     * Returns true once the record is written. Called before the joiner is admitted.
     */
    public boolean recordJoiner(Member joiner) {
        if (state.missing().add(joiner)) {
            write();
        }
        return recordedMissing.contains(joiner.id());
    }

    /**
     * Removes the record of a joiner that was not admitted after all. Otherwise this node would wait for the joiner
     * after a restart.
     */
    public void forget(MemberId joiner) {
        if (state.missing().forget(joiner)) {
            write();
        }
    }

    /**
     * Renews the crash reporter's message periodically, because the certificate that signed it may be replaced, and
     * immediately when the secrets change or the reporter becomes necessary. Also retries a failed write of the
     * last-view file. Called at every tick while this node is a member.
     */
    public void renew(long nowNanos) {
        if (nowNanos >= nextRenewalNanos
                || securityVersion != context.security().version()
                || reporter.isNewlyNeeded()) {
            write();
        }
    }

    /** See {@link org.consort.spi.protocol.ProtocolContext#recordExclusion}. */
    public boolean recordExclusion(Collection<MemberId> members) {
        if (leftOut.addAll(members)) {
            write();
        }
        return recordedLeftOut.containsAll(members);
    }

    /** See {@link org.consort.spi.protocol.BypassContext#includes}. */
    public void includes(MemberId member) {
        if (leftOut.remove(member)) {
            recordedLeftOut.remove(member);
            write();
        }
    }

    /** Brings the reporter and the file up to date. */
    void write() {
        InvariantViolation.check(!closed, "a member that has ended stores its last view");
        changed = true;
        if (writing) {
            return;
        }
        changed = false;
        writing = true;
        nextRenewalNanos = context.now() + RENEWAL_NANOS;
        securityVersion = context.security().version();
        Update update = update(report());
        GroupContext.GroupExecutors executors = context.executors();
        executors.records().execute(() -> {
            update.post().run();
            if (keepsFiles) {
                executors.storage().execute(() -> {
                    boolean done = closed || store(update.last());
                    context.execute(() -> written(update, done));
                });
            } else {
                context.execute(() -> written(update, true));
            }
        });
    }

    /** Returns the report that the other members would need if this member died now. */
    private CrashReport report() {
        View view = state.view();
        Set<Integer> ordinals = new HashSet<>();
        for (Member member : view.members()) {
            if (leftOut.contains(member.id())) {
                ordinals.add(member.ordinal());
            }
        }
        return new CrashReport(context.self(), state.epoch(), view.timeline(), view.number(), ordinals, false);
    }

    private Update update(CrashReport report) {
        return new Update(
                Set.copyOf(leftOut),
                state.missing().ids(),
                new LastView(report, List.copyOf(state.otherNames()), addressesOfOthers(), Map.of()),
                reporter.posting(report));
    }

    /** Returns the addresses of the other members, and of the former members that may still have the group's state. */
    private List<String> addressesOfOthers() {
        List<String> addresses = new ArrayList<>();
        for (Member member : state.view().members()) {
            if (!member.id().equals(context.self())) {
                addresses.addAll(MissingMembers.addressesOf(member));
            }
        }
        addresses.addAll(state.missing().addresses());
        return addresses;
    }

    /**
     * Writes the last-view file, or discards the old file if the write fails. Returns false if an outdated file remains
     * on disk, where it would mislead the other members after a crash.
     */
    private boolean store(LastView last) {
        try {
            file.write(last);
            unstored = false;
            return true;
        } catch (IOException e) {
            if (!unstored) {
                reporter.warn("the last view can't be saved in " + disk.where() + ": " + e);
            }
            unstored = true;
        }
        if (!file.hasWritten()) {
            return true;
        }
        try {
            file.discard();
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "CONSORT-H412 group={} can't update the last-view file in {}: {}. Until it can, this"
                            + " member does not take part in view changes that exclude a silent member",
                    context.name(),
                    disk.where(),
                    e.toString());
            return false;
        }
    }

    private void written(Update update, boolean done) {
        if (done) {
            writing = false;
            if (unstored) {
                nextRenewalNanos = context.now() + RETRY_NANOS;
            }
            recordedMissing = update.missing();
            if (update.last().report().number() == number) {
                recordedLeftOut.addAll(update.leftOut());
                // A member that the protocol has included again during this write does not count as recorded, because
                // the next write may remove it from the report.
                recordedLeftOut.retainAll(leftOut);
            }
            if (changed) {
                write();
            }
            if (!prepared && context.isJoining()) {
                prepared = true;
                whenPrepared.run();
            }
        } else {
            context.environment()
                    .after(
                            RETRY_NANOS,
                            () -> context.execute(() -> {
                                writing = false;
                                write();
                            }));
        }
    }

    /** Returns this member's final report, for {@link CrashReports#announceEnd}. */
    CrashReport end(boolean agreed, boolean isHandedOver) {
        CrashReport last = isHandedOver ? report() : markIfRetained(report());
        end = Optional.of(last);
        retained.neverEntered(peers.members().stream()
                .filter(Peer::hasNeverEntered)
                .map(peer -> peer.id.name())
                .toList());
        // Passes the report on to the next incarnation. That incarnation would otherwise announce the report on disk,
        // which states that no state is retained.
        if (!agreed || last.isRetained()) {
            context.notes().ended(last);
        }
        if (last.isRetained()) {
            reporter.replaceIfPossible(last);
        }
        return last;
    }

    private CrashReport markIfRetained(CrashReport last) {
        return retained.index() > 0 ? last.retained() : last;
    }

    /** Returns the final report of a joiner, for {@link CrashReports#announceGivingUp}. */
    CrashReport giveUp(View view) {
        CrashReport last = markIfRetained(CrashReport.ofJoiner(context.self(), state.epoch(), view.timeline()));
        context.notes().ended(last);
        context.executors().records().execute(reporter.posting(last));
        return last;
    }

    /**
     * Sends or withdraws the crash report, and updates or deletes the last-view file. Called when this member has
     * ended.
     *
     * @param left whether the other members have agreed on a view without this member, or there are no other members.
     *     If not, they may be waiting for its report
     */
    public void close(boolean left) {
        // Keeps the last view if other members still have the group's state, because this node must get an answer from
        // them before it may bootstrap the group. If this node keeps the state, the view outdates their older copies.
        Optional<LastView> remembered = left && (!state.otherNames().isEmpty() || retained.index() > 0)
                ? end.map(last -> new LastView(last, List.copyOf(state.otherNames()), addressesOfOthers(), Map.of()))
                : Optional.empty();
        // The report is withdrawn only if this member was alone. Other members may have missed that this member has
        // left, and would wait for it.
        reporter.close(left && state.view().size() == 1);
        // Registers a new report for the process. If the process dies, its retained state is lost too, and no node has
        // to wait for that state.
        end.filter(CrashReport::isRetained).ifPresent(last -> {
            retained.isReportedAs(reporter.key());
            context.executors().records().execute(reporter.posting(last.ofProcess()));
        });
        closed = true;
        context.executors().storage().execute(() -> {
            if (keepsFiles && remembered.isPresent()) {
                store(remembered.get());
            }
            try {
                if (keepsFiles && left && remembered.isEmpty()) {
                    file.delete();
                } else {
                    file.close();
                }
            } catch (IOException e) {
                LOG.debug("group={} the last-view file can't be closed", context.name(), e);
            }
        });
    }
}
