package org.consort.host.durable.recovery;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.Group.Condition.Kind;
import org.consort.Member;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.wire.LogAnnouncement;
import org.consort.host.durable.storage.LogStorage;
import org.consort.host.durable.storage.OverwrittenEntries;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.RecoveryNotes;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Warns the operator if log entries were overwritten that may have been acknowledged. An acknowledged entry was held by
 * a majority, and another majority has elected a leader without it. Some other voter belongs to both majorities, so
 * that voter has lost the entry, which requires a restart. Therefore overwritten entries were never acknowledged unless
 * another voter has restarted since they were written.
 *
 * <p>The warning lasts until an operator removes the marked files, even across restarts. Runs on the group's thread.
 */
final class OverwriteWarning {
    private static final Logger LOG = PlainTextLogger.of(OverwriteWarning.class);
    private static final long LIST_NANOS = 2_000_000_000L;
    private static final String MARKED = "overwritten-*.review";

    private final MemberContext context;
    private final GroupState state;
    private final LogStorage storage;
    private final Replicas replicas;
    private final PendingOverwrites pending;
    private final Conditions.Source condition;

    /**
     * Raised while a decision is pending and this node does not serve, because the node may never be able to decide.
     */
    private final Conditions.Source undecided;

    /**
     * For each other voter, the ID of the process that it ran in when the overwritten entries were written. Empty
     * unless a decision on overwritten entries is pending.
     */
    private final Map<VoterId, String> witnesses = new HashMap<>();

    /**
     * True if a snapshot has replaced the entries, or if the member has rejoined since. This node may then not see all
     * views since the entries were written, and may replay earlier views, so only the current view counts.
     */
    private boolean hasMissedViews;

    private long decisionNanos;

    /** True while files still have to be marked for review. The condition is already raised then. */
    private boolean isMarkDue;

    private boolean isListing;
    private long listNanos = Long.MIN_VALUE;

    OverwriteWarning(
            MemberContext context, GroupState state, LogStorage storage, Replicas replicas, PendingOverwrites pending) {
        this.context = context;
        this.state = state;
        this.storage = storage;
        this.replicas = replicas;
        this.pending = pending;
        this.condition = context.conditions().source(Kind.ENTRIES_OVERWRITTEN);
        this.undecided = context.conditions().source(Kind.ENTRIES_OVERWRITTEN);
        if (!pending.witnesses.isEmpty()) {
            witnesses.putAll(pending.witnesses);
            pending.witnesses.clear();
            hasMissedViews = true;
            decisionNanos = context.now() + context.settings().timing().suspicionNanos();
            context.executors().storage().execute(() -> storage.overwritten().takeOver(pending.files));
        }
    }

    /**
     * Leaves a pending decision to the next incarnation. If the warning is raised already, the files may be due for
     * review, so they are not handed over, and the next incarnation marks them.
     */
    void close() {
        if (!witnesses.isEmpty() && !condition.isRaised()) {
            pending.witnesses.putAll(witnesses);
            context.executors().storage().execute(() -> storage.overwritten().handOver(pending.files));
        }
    }

    /**
     * Records that entries which followed the given view were overwritten, and are about to be saved.
     *
     * @param bySnapshot true if a snapshot replaces the entries, and false if a leader's entries do
     * @return true if a decision on whether the entries need a review is pending
     */
    boolean overwritten(View before, boolean bySnapshot) {
        hasMissedViews = bySnapshot || hasMissedViews && !witnesses.isEmpty();
        before.members().stream()
                .filter(member -> !member.name().equals(context.self().name()))
                .filter(member -> state.voters().ids().contains(VoterId.of(member)))
                .forEach(member -> witnesses.putIfAbsent(VoterId.of(member), processOf(member)));
        // The decision is delayed, because this node may learn of a restarted voter only after it has made contact with
        // the leader.
        decisionNanos = context.now() + context.settings().timing().suspicionNanos();
        return !witnesses.isEmpty();
    }

    /**
     * Checks a view that this node replays for restarted voters. A voter that restarted at that time may no longer be
     * in the current view.
     */
    void replayed(View view) {
        if (!hasMissedViews) {
            warnIfAny(restarted(view.members().stream()));
        }
    }

    void tick(long nowNanos) {
        if (!witnesses.isEmpty()) {
            decide(nowNanos);
        }
        undecided.setIfLasting(witnesses.isEmpty() || context.isServing() ? "" : undecidedMessage());
        if (nowNanos >= listNanos && !isListing && (state.isDurable() || condition.isRaised())) {
            list();
        }
    }

    private void decide(long nowNanos) {
        if (hasMissedViews && !context.isServing()) {
            // A rejoining node replays old views, so look for restarts only in the announcements of running nodes.
            warnIfAny(restarted(replicas.accepted().map(LogAnnouncement::sender)));
            decisionNanos = nowNanos + context.settings().timing().suspicionNanos();
            return;
        }
        List<Member> present = Stream.concat(
                        state.view().members().stream(), replicas.accepted().map(LogAnnouncement::sender))
                .toList();
        warnIfAny(restarted(present.stream()));
        // A member that is about to stop will learn nothing more, and after its restart it could not decide at all.
        boolean isDue = nowNanos >= decisionNanos || (context.isLeaveRequested() && !hasMissedViews);
        if (witnesses.isEmpty() || !context.isServing() || !isDue) {
            return;
        }
        present.forEach(unchanged -> witnesses.remove(VoterId.of(unchanged)));
        if (hasMissedViews) {
            warnIfAny(witnesses.keySet().stream().map(VoterId::name).sorted().toList());
        }
        witnesses.clear();
        if (!isMarkDue) {
            context.executors().storage().execute(this::dismiss);
        }
    }

    /** Marks the pending files as needing no review. Runs on the storage executor. */
    private void dismiss() {
        try {
            storage.overwritten().dismiss(storage.disk());
        } catch (IOException e) {
            // The log already reports a failing disk. The files stay pending, which at worst causes a needless warning.
            LOG.debug("group={} can't rename the files of overwritten entries", context.name(), e);
        }
    }

    /** Returns the names of the given members that are recorded as witnesses and now run in a different process. */
    private List<String> restarted(Stream<Member> members) {
        return members.filter(member -> !witnesses
                        .getOrDefault(VoterId.of(member), processOf(member))
                        .equals(processOf(member)))
                .map(Member::name)
                .distinct()
                .toList();
    }

    private static String processOf(Member member) {
        return member.properties()
                .getOrDefault(
                        RecoveryNotes.OPENER_PROPERTY,
                        Long.toHexString(member.id().incarnation()));
    }

    /**
     * Raises the warning, and has the files marked for review, unless the list is empty.
     *
     * @param suspects the voters that have restarted, or may have restarted
     */
    private void warnIfAny(List<String> suspects) {
        if (!suspects.isEmpty()) {
            witnesses.clear();
            isMarkDue = true;
            listNanos = Long.MIN_VALUE;
            condition.set(message(MARKED));
            LOG.warn(
                    "CONSORT-H418 group={} member={} restarted={} {}",
                    context.name(),
                    context.self(),
                    suspects,
                    condition.message());
        }
    }

    private void list() {
        boolean marks = isMarkDue;
        isMarkDue = false;
        isListing = true;
        context.executors().storage().execute(() -> {
            try {
                if (marks) {
                    storage.overwritten().markForReview(storage.disk());
                }
                if (storage.overwritten().markAbandoned(storage.disk())) {
                    LOG.warn("CONSORT-H418 group={} member={} {}", context.name(), context.self(), message(MARKED));
                }
                List<String> files = OverwrittenEntries.toReview(storage.disk());
                context.execute(() -> listed(files));
            } catch (IOException e) {
                // The log already reports a failing disk. The condition stays unchanged until another attempt succeeds.
                context.execute(() -> failed(marks));
            }
        });
    }

    private void listed(List<String> files) {
        isListing = false;
        if (!isMarkDue) {
            listNanos = files.isEmpty() ? Long.MAX_VALUE : context.now() + LIST_NANOS;
            condition.set(files.isEmpty() ? "" : message(String.join(", ", files)));
        }
    }

    private void failed(boolean hadToMark) {
        isListing = false;
        isMarkDue |= hadToMark;
        listNanos = context.now() + LIST_NANOS;
    }

    private String undecidedMessage() {
        return "the group has overwritten entries of this node's log. Until this node is back in the group, it can't"
                + " tell whether they may have been acknowledged. They are saved in "
                + storage.disk().where()
                + ", as overwritten-*.pending. Copy these files before you delete the log; see 'Damaged disks' in"
                + " docs/operations/voters.md";
    }

    private String message(String files) {
        return "the group has overwritten entries of this node's log. They may have been acknowledged, if the disk of"
                + " another voter has lost data. They are saved in "
                + storage.disk().where() + ", as " + files
                + ". Repeat the writes that you still need, and then delete these files; see 'Damaged disks' in"
                + " docs/operations/voters.md";
    }
}
