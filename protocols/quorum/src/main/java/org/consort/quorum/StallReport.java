package org.consort.quorum;

/**
 * Detects that the group is stalled, and reports to the operator why it can't continue and which members it is waiting
 * for.
 */
final class StallReport {

    private static final String WITNESS =
            "this member has missed entries, and rejoins when the group no longer needs its vote";

    /** Disks may take this many timeouts to store an entry before a stall is reported. */
    private static final int DISK_FACTOR = 4;

    private final RaftContext context;
    private final CommitDelivery delivery;
    private final long timeoutNanos;
    private long leaderlessNanos;
    private long committed;
    private long progressNanos;
    private String why = "";

    StallReport(RaftContext context, CommitDelivery delivery, long timeoutNanos) {
        this.delivery = delivery;
        this.context = context;
        this.timeoutNanos = timeoutNanos;
    }

    void begin(long nowNanos) {
        leaderlessNanos = nowNanos;
        progressNanos = nowNanos;
    }

    /** True if the group is stalled. */
    boolean isStalled() {
        return !why.isEmpty();
    }

    /**
     * Finds out whether the group is stalled, and reports why.
     *
     * @param leaderIsStuck true if the leader is another member, and has reported that it can't commit
     * @param obstacle the reason why this leader can't make a necessary membership change; empty if there is none
     */
    void update(boolean leaderIsStuck, String obstacle, long nowNanos) {
        if (context.term().hasLeader()) {
            leaderlessNanos = nowNanos;
        }
        if (!context.term().isLeading()
                || committed != delivery.committed()
                || committed == context.log().last()) {
            committed = delivery.committed();
            progressNanos = nowNanos;
        }
        boolean follows = context.term().hasLeader() && !context.term().isLeading();
        why = follows ? ofLeader(leaderIsStuck) : ofDisk(why(obstacle, nowNanos));
        context.host().stalled(why.isEmpty() && delivery.isWitness() ? WITNESS : why);
    }

    private String why(String obstacle, long nowNanos) {
        VoterConfiguration config = context.log().config();
        boolean leaderless = nowNanos - leaderlessNanos > timeoutNanos;
        if (context.log().base().isUnknown()) {
            return leaderless ? "waiting for a leader to tell this joiner where its log begins" : "";
        }
        if (context.durable().isDurable() && nowNanos - progressNanos > DISK_FACTOR * timeoutNanos) {
            return "too few of the voters " + config.names() + " are storing entries: check their disks";
        }
        if (context.term().isLeading()
                && obstacle.isEmpty()
                && context.status().hasNoSuspects(context.log().view())
                && context.quorum().of(config, seat -> true)) {
            return "";
        }
        if (!context.quorum().of(config, new AvailableVoters(config, delivery))) {
            return "too few of the voters " + config.names() + " are reachable; waiting for " + missing();
        }
        if (context.term().isLeading()) {
            return obstacle.isEmpty() ? "" : obstacle + "; waiting for " + missing();
        }
        String cause =
                context.durable().isTermStable() ? ", or none is reachable" : "; this node is waiting for its disk";
        if (!leaderless) {
            return "";
        }
        return "no leader has been elected yet" + cause + (missing().isEmpty() ? "" : "; missing: " + missing());
    }

    private String ofDisk(String other) {
        String trouble = context.durable().failureReason();
        return trouble.isEmpty() || context.term().hasLeader()
                ? other
                : "this member cannot lead while its disk is failing: " + trouble
                        + (other.isEmpty() ? "" : "; " + other);
    }

    private String ofLeader(boolean isStuck) {
        return isStuck
                ? "the leader " + context.term().leader().orElseThrow().name() + " is waiting for other voters of "
                        + context.log().config().names()
                : "";
    }

    private String missing() {
        StringBuilder names = new StringBuilder();
        for (Voter voter : context.log().config().withAbsent()) {
            if (voter.isAbsent() || delivery.isGone(voter.id())) {
                names.append(names.length() == 0 ? "" : ", ").append(voter.id().name());
            }
        }
        return names.toString();
    }
}
