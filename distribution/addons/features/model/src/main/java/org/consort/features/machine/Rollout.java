package org.consort.features.machine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.feature.Deployment;
import org.consort.feature.Deployment.Action;
import org.consort.feature.Deployment.Phase;
import org.consort.feature.Deployment.Step;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureSet;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.feature.FeatureCodec;

/**
 * The deployment in progress. It is replicated state, so it has no coordinator that could fail.
 *
 * <pre>
 * TRANSFERRING ──► INSTALLING ──► STARTING ──► COMMITTING ──► COMMITTED
 *       └──────────────┴─────────────┴───────► ROLLING_BACK ──► ROLLED_BACK
 * </pre>
 *
 * <p>A phase consists of rounds. In a round, some members each execute one {@link Task}. The round ends when each of
 * them has reported or left, or when a log entry declares the round expired. The event methods only record what
 * happened; {@link #advance} makes the resulting transitions.
 */
final class Rollout {

    static final String NO_ANSWER = "did not answer in time; see its log";

    private final long id;
    private final MemberId submitter;
    private final Proposal proposal;
    private final String label;
    private final FeatureSet proposed;
    private final long totalBytes;
    private final Map<MemberId, Participant> participants = new LinkedHashMap<>();

    /** The members whose reports this round waits for. */
    private final List<MemberId> awaited = new ArrayList<>();

    /**
     * The members that are waiting for their turn in this phase. Each of them gets a round of its own after the current
     * round.
     */
    private final List<MemberId> queue = new ArrayList<>();

    private Phase phase = Phase.TRANSFERRING;
    private long round;
    private long transferredBytes;
    private String reason = "";

    /**
     * A member that takes part in the deployment.
     *
     * @param affected whether the deployment changes what the member runs
     * @param canVerify whether the member's success is evidence that the change works. For a new version, this is true
     *     only if the member would run that version
     */
    record Participant(MemberId id, boolean affected, boolean canVerify, int primaries, Step step, String problem) {

        static Participant of(MemberId id, boolean affected, boolean canVerify) {
            return new Participant(id, affected, canVerify, 0, Step.WAITING, "");
        }

        Participant at(Step next, String why) {
            return new Participant(id, affected, canVerify, primaries, next, why);
        }
    }

    /**
     * Creates a deployment in the phase TRANSFERRING.
     *
     * @param label the description of the changed feature; see {@link Deployment#feature}
     */
    Rollout(long id, MemberId submitter, Proposal proposal, String label, FeatureSet proposed, long totalBytes) {
        this.id = id;
        this.round = id;
        this.submitter = submitter;
        this.proposal = proposal;
        this.label = label;
        this.proposed = proposed;
        this.totalBytes = totalBytes;
    }

    // ---- events

    /**
     * Records a transferred chunk. Each chunk begins a new round, which restarts the timeout, so the transfer may take
     * any time as long as it makes progress.
     */
    void transferred(int bytes, long index) {
        transferredBytes += bytes;
        round = index;
    }

    void reported(MemberId member, Report report) {
        if (!taskOf(member, report.task().revision()).equals(Optional.of(report.task()))) {
            return;
        }
        awaited.remove(member);
        Participant before = participant(member);
        if (report.failed()) {
            failed(before, report.problem());
        } else if (phase == Phase.INSTALLING) {
            update(new Participant(
                    member, before.affected(), before.canVerify(), report.primaries(), Step.INSTALLED, ""));
        } else if (phase == Phase.STARTING) {
            update(before.at(Step.HEALTHY, ""));
        }
    }

    /**
     * Records that a round has timed out. Returns the members that have failed to apply the commit or rollback in time.
     */
    List<MemberId> expired(long expiredRound) {
        if (expiredRound != round) {
            return List.of();
        }
        if (phase == Phase.TRANSFERRING) {
            fail("the submitter " + submitter.name() + " sent nothing for "
                    + timeout().toSeconds() + " s");
        }
        awaited.forEach(member -> failed(participant(member), NO_ANSWER));
        List<MemberId> behind = isDecided() ? List.copyOf(awaited) : List.of();
        awaited.clear();
        return behind;
    }

    /** Records that a member has left the view, or no longer has a runtime. */
    void left(MemberId member) {
        Participant before = participants.get(member);
        boolean hadTask = awaited.remove(member) || queue.remove(member);
        if (hadTask && isDecided()) {
            failed(participant(member), "it has left the group");
        }
        if (before == null || isDecided() || before.step() == Step.FAILED) {
            return;
        }
        update(before.at(Step.LEFT, ""));
        // Roll back, because the new version may have crashed the member. If the update continued, it would crash one
        // member after another.
        if (before.step() == Step.STARTING || before.step() == Step.HEALTHY) {
            fail(member.name() + " left the group after it had begun to run the new version");
        } else if (phase == Phase.STARTING && proposal.addsVersion() && !isVerified()) {
            fail("all members that were to start the new version have left the group");
        }
    }

    void submitterLeft() {
        if (phase == Phase.TRANSFERRING) {
            fail("the submitter " + submitter.name() + " left the group before it had sent all bundles");
        }
    }

    private void failed(Participant member, String problem) {
        if (isDecided()) {
            String earlier = member.problem().isEmpty() ? "" : member.problem() + "; ";
            update(member.at(member.step(), earlier + "has not carried out the decision yet: " + problem));
        } else {
            update(member.at(Step.FAILED, problem));
            fail(member.id().name() + ": " + problem);
        }
    }

    /** Marks the deployment as failed. Only the first failure is kept as the reason. */
    private void fail(String why) {
        if (reason.isEmpty()) {
            reason = why;
        }
    }

    // ---- decisions

    /**
     * Begins the next round if the current round is over. Returns false if the deployment has to wait for more events.
     *
     * @param members the members that have a runtime now, oldest first
     * @param index the index of the current entry
     */
    boolean advance(List<Participant> members, long index) {
        if (!isRoundOver()) {
            return false;
        }
        round = index;
        awaited.clear();
        if (!isDecided() && !reason.isEmpty()) {
            rollBack(members);
        } else if (!queue.isEmpty()) {
            await(queue.remove(0));
        } else {
            nextPhase(members);
        }
        return true;
    }

    /**
     * Returns true if the current round is over. During the installation, the round waits for all members even after a
     * failure, so that the operator sees everything that is missing. During the transfer and the start, one failure
     * ends the round.
     */
    private boolean isRoundOver() {
        return switch (phase) {
            case TRANSFERRING -> transferredBytes == totalBytes || !reason.isEmpty();
            case STARTING -> awaited.isEmpty() || !reason.isEmpty();
            case INSTALLING, COMMITTING, ROLLING_BACK -> awaited.isEmpty();
            case COMMITTED, ROLLED_BACK -> false;
        };
    }

    private void nextPhase(List<Participant> members) {
        switch (phase) {
            case TRANSFERRING -> install(members);
            case INSTALLING -> start(members);
            case STARTING -> commit(members);
            case COMMITTING -> phase = Phase.COMMITTED;
            default -> phase = Phase.ROLLED_BACK;
        }
    }

    private void install(List<Participant> members) {
        phase = Phase.INSTALLING;
        members.forEach(this::update);
        members.forEach(member -> await(member.id()));
    }

    /**
     * Takes the first decision, after all members have installed the bundles: begins the phase STARTING, or rolls back
     * a dry run or an unverified change.
     */
    private void start(List<Participant> members) {
        if (!isVerified()) {
            fail("all members that were to check the change have left the group");
        }
        if (proposal.dryRun() || !reason.isEmpty()) {
            rollBack(members);
            return;
        }
        phase = Phase.STARTING;
        // Update standbys first, so that a service changes its primary only once. The sort is stable, so among members
        // with the same number of primaries, the youngest is first.
        select(each -> each.affected() && each.step() == Step.INSTALLED).forEach(member -> queue.add(0, member));
        queue.sort(Comparator.comparingInt(member -> participant(member).primaries()));
        while (!proposal.isRolling() && !queue.isEmpty()) {
            await(queue.remove(0));
        }
    }

    /**
     * Returns true if a member that has not left is able to check the change. A restore without any participants also
     * counts as verified, because the bootstrap node is alone when it restores its features.
     */
    private boolean isVerified() {
        if (proposal.action() == Action.RESTORE && participants.isEmpty()) {
            return true;
        }
        return participants.values().stream().anyMatch(each -> each.canVerify() && each.step() != Step.LEFT);
    }

    /** Takes the second decision, after the new version is healthy at all members: begins the phase COMMITTING. */
    private void commit(List<Participant> members) {
        phase = Phase.COMMITTING;
        members.forEach(this::include);
    }

    /**
     * Begins the rollback. In a rolling update, the members that already serve with the new version are rolled back one
     * at a time, after the member that has failed.
     */
    private void rollBack(List<Participant> members) {
        phase = Phase.ROLLING_BACK;
        queue.clear();
        for (Participant member : members) {
            Participant known = participants.get(member.id());
            if (known != null && known.step() == Step.HEALTHY && proposal.isRolling()) {
                queue.add(0, member.id());
            } else if (known != null) {
                await(member.id());
            }
        }
    }

    /**
     * Makes the round wait for a member. A member that joined during the deployment has not voted, but it applies the
     * commit together with the other members.
     */
    private void include(Participant member) {
        participants.putIfAbsent(member.id(), member);
        await(member.id());
    }

    private void await(MemberId member) {
        awaited.add(member);
        if (phase == Phase.STARTING) {
            update(participant(member).at(Step.STARTING, ""));
        }
    }

    private void update(Participant member) {
        participants.put(member.id(), member);
    }

    private Participant participant(MemberId member) {
        return Optional.ofNullable(participants.get(member)).orElseThrow();
    }

    private List<MemberId> select(Predicate<Participant> condition) {
        return participants.values().stream()
                .filter(condition)
                .map(Participant::id)
                .collect(Collectors.toList());
    }

    // ---- queries

    long id() {
        return id;
    }

    MemberId submitter() {
        return submitter;
    }

    /**
     * Returns true if the given member would run the new version. Returns true for every member if the deployment has
     * no new version.
     */
    boolean canBeVerifiedBy(Member member) {
        return proposed.get(proposal.name())
                .map(version -> version.selects(member))
                .orElse(true);
    }

    Action action() {
        return proposal.action();
    }

    /** Returns the features that the group will have if this deployment commits. */
    FeatureSet proposed() {
        return proposed;
    }

    Phase phase() {
        return phase;
    }

    /** Returns the ID of the current round, which is the index of the entry that began the round. */
    long round() {
        return round;
    }

    private boolean isDecided() {
        return phase.compareTo(Phase.COMMITTING) >= 0;
    }

    /**
     * Returns how long a member may take in this round. The requested timeout applies to starting the new version.
     * Other phases get at least the default timeout, so that a short requested timeout does not abort a rollback.
     */
    Duration timeout() {
        Duration asked = Duration.ofMillis(proposal.timeoutMillis());
        boolean isLonger = asked.compareTo(FeatureChange.DEFAULT_TIMEOUT) > 0;
        return phase == Phase.STARTING || isLonger ? asked : FeatureChange.DEFAULT_TIMEOUT;
    }

    /**
     * Returns true if the given member takes part in the deployment, so that the deployment determines what the member
     * runs.
     */
    boolean involves(MemberId member) {
        Participant known = participants.get(member);
        return awaited.contains(member) || (known != null && known.step() != Step.LEFT);
    }

    /**
     * Returns the task that a member must execute in this round, if any.
     *
     * @param installed the revision of the group's installed features
     */
    Optional<Task> taskOf(MemberId member, long installed) {
        if (!awaited.contains(member)) {
            return Optional.empty();
        }
        return Optional.of(
                switch (phase) {
                    case INSTALLING -> new Task(Task.Operation.PREPARE, round, proposed.revision());
                    case STARTING -> new Task(Task.Operation.START, round, proposed.revision());
                    default -> new Task(Task.Operation.COMMIT, round, installed);
                });
    }

    Deployment describe() {
        List<Deployment.MemberResult> results = participants.values().stream()
                .map(each -> new Deployment.MemberResult(each.id().name(), each.step(), each.problem()))
                .toList();
        return new Deployment(
                id,
                proposal.action(),
                label,
                submitter.name(),
                proposal.time(),
                proposal.dryRun(),
                phase,
                transferredBytes,
                totalBytes,
                reason,
                results);
    }

    // ---- snapshots

    void write(ByteWriter out) {
        out.putLong(id).putId(submitter);
        proposal.write(out);
        out.putText(label);
        FeatureCodec.write(out, proposed);
        out.putLong(totalBytes).putLong(transferredBytes).putLong(round);
        out.putByte(phase.ordinal()).putText(reason);
        out.putList(
                participants.values(),
                (to, each) -> to.putId(each.id())
                        .putFlag(each.affected())
                        .putFlag(each.canVerify())
                        .putInt(each.primaries())
                        .putByte(each.step().ordinal())
                        .putText(each.problem()));
        out.putList(awaited, ByteWriter::putId).putList(queue, ByteWriter::putId);
    }

    static Rollout read(ByteReader in) {
        Rollout read = new Rollout(
                in.getCounter(), in.getId(), Proposal.read(in), in.getText(), FeatureCodec.read(in), in.getCounter());
        read.transferredBytes = in.getCounter();
        read.round = in.getCounter();
        read.phase = Entries.constant(in, Phase.values());
        read.reason = in.getText();
        in.getList(Integer.MAX_VALUE, Rollout::readParticipant).forEach(read::update);
        read.awaited.addAll(in.getList(Integer.MAX_VALUE, ByteReader::getId));
        read.queue.addAll(in.getList(Integer.MAX_VALUE, ByteReader::getId));
        in.check(
                read.participants.keySet().containsAll(read.awaited)
                        && read.participants.keySet().containsAll(read.queue),
                "a deployment waits for a member that takes no part");
        return read;
    }

    private static Participant readParticipant(ByteReader in) {
        return new Participant(
                in.getId(), in.getFlag(), in.getFlag(), in.getInt(), Entries.constant(in, Step.values()), in.getText());
    }
}
