package org.consort;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A named set of members that share one log. Every member delivers the same entries in the same order, and views are
 * entries of that order, too. Members can also send each other {@linkplain Messenger direct messages}.
 *
 * <p>All methods may be called from any thread, and none blocks unless it says so. Futures of a group and of its models
 * complete on the group's callback thread, which also calls the listeners; a future that fails may be complete when the
 * call returns. Never wait for such a future in a callback, or in a function that is chained to another such future:
 * the future would have to complete on the thread that is waiting. {@code join} and {@code get} throw
 * {@link IllegalStateException} there. Chain on the future instead, or wait on another thread.
 *
 * <p>A future completes with the result, or exceptionally with a {@link ConsortException} that says whether the request
 * was executed. {@link Outcome#of} turns both into a value. Until the node has joined, requests fail with
 * {@link Outcome.Reason#NOT_A_MEMBER}: wait for {@link #joined} first.
 */
@ProviderType
public interface Group extends Messenger {

    /** The state of a node in a group. */
    enum State {
        /** Looking for members, or receiving the group's state. Requests fail. */
        JOINING,
        /** In the view; submissions are ordered. */
        ACTIVE,
        /**
         * In the view, but too few members can be reached to order anything, or a part of the stack is being replaced.
         * Submissions are queued, and fail with {@code BUSY} when the queue is full.
         */
        BLOCKED,
        /**
         * Out of the group, because it left or because of an error; {@link Group#stateDetail()} says which. This state
         * is final.
         */
        LEFT
    }

    /**
     * Something that an operator has to know.
     *
     * @param message what happened, and what to do. Its wording may change, so programs should use the kind
     */
    record Condition(Kind kind, String message) {

        /** The kinds, from the most urgent one. */
        public enum Kind {
            /** This node is not {@link State#ACTIVE}. */
            UNAVAILABLE,
            /** This node's protocol hangs, or has thrown an exception and the node has not rejoined yet. */
            PROTOCOL_FAILED,
            /** This node can't write its log, or a rescue file. */
            DISK_FAILING,
            /** A model distrusts this node's state, but no other member has one. */
            STATE_DISTRUSTED,
            /**
             * A part of a model, such as the replica of a service, can't serve at this node. The node is not
             * {@linkplain Status#isReady ready}.
             */
            MODEL_FAILED,
            /** Another group with this name is in reach, or a node whose log has diverged from that of this node. */
            OTHER_GROUP,
            /**
             * The group has overwritten entries of this node's log that may have been acknowledged. The message names
             * the files in which they are saved. The condition ends when an operator removes these files.
             */
            ENTRIES_OVERWRITTEN,
            /** This node can't send its state to joiners. */
            TRANSFER_FAILING,
            /** A model refuses requests at this node, because its bundle is being replaced. */
            MODEL_MISSING,
            /**
             * A part of a model does not serve yet, for example because it is loading its state. The node is not
             * {@linkplain Status#isReady ready}.
             */
            MODEL_STARTING,
            /**
             * This node has the name of a voter, or is about to become one, but its vote does not count: its log is not
             * on disk, or it runs with another disk. The node serves requests, but is not {@linkplain Status#isReady
             * ready}, because stopping another voter could block the group.
             */
            NOT_VOTING,
            /**
             * A callback blocks at this node, or submissions wait for the callbacks of some member. The message names
             * it.
             */
            SLOW_CALLBACKS,
            /** Writes are slowed down until a joiner has caught up, or a snapshot is written. */
            WRITES_THROTTLED,
            /** A part of a model serves, but an operator has to act. The node is still ready. */
            MODEL_DEGRADED,
            /** In an OSGi container, bundles still use the old classes of a Consort bundle that was replaced. */
            REFRESH_NEEDED,
            /** This node is configured with another policy than the group has. */
            POLICY_DIFFERS,
            /**
             * A change of this node's security settings or secrets has not taken effect: the edit is invalid or has to
             * wait, or a peer denies the first secret. The links keep their previous level and secret.
             */
            SECURITY_NOT_APPLIED,
            /** A voter is not in the view, or its log is not on disk. */
            VOTER_MISSING,
            /**
             * The state takes at least 90 % of the memory budget, or a model is close to its own limit. The message
             * names the node or the model.
             */
            STORE_NEARLY_FULL,
            /** {@code security.transition} is set, so this node accepts links below its security level. */
            SECURITY_TRANSITION;

            /** Whether a model may raise this kind. Only the host raises the other kinds. */
            public boolean isRaisedByModels() {
                return this == MODEL_FAILED
                        || this == MODEL_STARTING
                        || this == MODEL_DEGRADED
                        || this == STORE_NEARLY_FULL;
            }
        }
    }

    /**
     * What a node knows of its group. It may be out of date, so use it for monitoring, and not to decide who may act.
     */
    final class Status {

        private final State state;
        private final Optional<View> view;
        private final Optional<MemberId> leader;
        private final List<VoterId> voters;
        private final List<VoterId> missingVoters;
        private final List<VersionLevel> versions;
        private final List<Condition> conditions;
        private final boolean hasLastCopy;
        private final List<Path> rescueFiles;
        private final Duration suspicionTimeout;
        private final Duration threadSilence;

        /** Copies the lists. */
        @Provisional
        public Status(
                State state,
                Optional<View> view,
                Optional<MemberId> leader,
                List<VoterId> voters,
                List<VoterId> missingVoters,
                List<VersionLevel> versions,
                List<Condition> conditions,
                boolean hasLastCopy,
                List<Path> rescueFiles,
                Duration suspicionTimeout,
                Duration threadSilence) {
            this.state = state;
            this.view = view;
            this.leader = leader;
            this.voters = List.copyOf(voters);
            this.missingVoters = List.copyOf(missingVoters);
            this.versions = List.copyOf(versions);
            this.conditions = List.copyOf(conditions);
            this.hasLastCopy = hasLastCopy;
            this.rescueFiles = List.copyOf(rescueFiles);
            this.suspicionTimeout = suspicionTimeout;
            this.threadSilence = threadSilence;
        }

        /** The state of this node in the group. */
        public State state() {
            return state;
        }

        /** The last view that was installed at this node. */
        public Optional<View> view() {
            return view;
        }

        /**
         * The member that decides the order; empty during an election, and unless this node is {@link State#ACTIVE}.
         */
        public Optional<MemberId> leader() {
            return leader;
        }

        /**
         * The voters of a durable group, running or not. Empty for a group in memory, and until this node knows them.
         */
        public List<VoterId> voters() {
            return voters;
        }

        /**
         * The voters that are not in the view, or whose logs are not on disk: they are still being written, or the disk
         * is failing. The list may be out of date while this node is {@link State#JOINING}.
         */
        public List<VoterId> missingVoters() {
            return missingVoters;
        }

        /** The version levels, sorted by module; empty until this node has joined. */
        public List<VersionLevel> versions() {
            return versions;
        }

        /** The conditions, the most urgent one first; empty if all is well. */
        public List<Condition> conditions() {
            return conditions;
        }

        /** Whether the group's state is in memory, and no other node in reach has it. */
        public boolean hasLastCopy() {
            return hasLastCopy;
        }

        /**
         * Backups in this node's data directory with state that the node has given up, and that the group may lack.
         * Sorted by name. A file is listed until an operator removes it, also after a restart.
         */
        public List<Path> rescueFiles() {
            return rescueFiles;
        }

        /** This node's {@code suspicion.timeout.ms}. */
        public Duration suspicionTimeout() {
            return suspicionTimeout;
        }

        /** How long ago the group's thread last did its periodic work. */
        public Duration threadSilence() {
            return threadSilence;
        }

        /** Returns a copy without a leader, in another state and with other conditions. */
        @Provisional
        public Status withState(State other, List<Condition> why) {
            return new Status(
                    other,
                    view,
                    Optional.empty(),
                    voters,
                    missingVoters,
                    versions,
                    why,
                    hasLastCopy,
                    rescueFiles,
                    suspicionTimeout,
                    threadSilence);
        }

        /** Whether there is a condition of this kind. */
        public boolean has(Condition.Kind kind) {
            return conditions.stream().anyMatch(condition -> condition.kind() == kind);
        }

        /** Whether no part of a model has failed or is still starting at this node, whatever the node's state is. */
        public boolean areModelsReady() {
            return !has(Condition.Kind.MODEL_FAILED) && !has(Condition.Kind.MODEL_STARTING);
        }

        /**
         * Whether a rolling restart may continue with the next node: this one is active, {@linkplain #areModelsReady
         * its models are ready}, and it is not a {@linkplain Condition.Kind#NOT_VOTING missing voter}. It may have
         * warnings.
         */
        public boolean isReady() {
            return state == State.ACTIVE && areModelsReady() && !has(Condition.Kind.NOT_VOTING);
        }

        /** Whether this node is active, and has nothing to report. */
        public boolean isHealthy() {
            return state == State.ACTIVE && conditions.isEmpty();
        }

        /**
         * How many more machines may fail at once, whichever they are, before the group blocks. 0 unless this node is
         * active.
         */
        public int failureTolerance() {
            return state != State.ACTIVE
                    ? 0
                    : view.map(last -> last.failureTolerance(voters, missingVoters))
                            .orElse(0);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Status that
                    && state == that.state
                    && view.equals(that.view)
                    && leader.equals(that.leader)
                    && voters.equals(that.voters)
                    && missingVoters.equals(that.missingVoters)
                    && versions.equals(that.versions)
                    && conditions.equals(that.conditions)
                    && hasLastCopy == that.hasLastCopy
                    && rescueFiles.equals(that.rescueFiles)
                    && suspicionTimeout.equals(that.suspicionTimeout)
                    && threadSilence.equals(that.threadSilence);
        }

        @Override
        public int hashCode() {
            return Objects.hash(
                    state,
                    view,
                    leader,
                    voters,
                    missingVoters,
                    versions,
                    conditions,
                    hasLastCopy,
                    rescueFiles,
                    suspicionTimeout,
                    threadSilence);
        }

        @Override
        public String toString() {
            return "Status[state=%s, view=%s, leader=%s, voters=%s, missingVoters=%s, versions=%s, conditions=%s, hasLastCopy=%s, rescueFiles=%s, suspicionTimeout=%s, threadSilence=%s]"
                    .formatted(
                            state,
                            view,
                            leader,
                            voters,
                            missingVoters,
                            versions,
                            conditions,
                            hasLastCopy,
                            rescueFiles,
                            suspicionTimeout,
                            threadSilence);
        }
    }

    /** The group's name. */
    String name();

    /** This node's identity in the group. A node that is declared dead while alive rejoins under a new incarnation. */
    MemberId self();

    /** The state of this node in the group. */
    State state();

    /**
     * The state of this node with its leader, voters and conditions. Programs should use this, and not parse
     * {@link #stateDetail} or {@link #statistics}.
     */
    Status status();

    /**
     * Why this node is in its state, as a message for operators: what happened, why, and what to do. Empty if there is
     * nothing to report.
     */
    String stateDetail();

    /**
     * The last view that was installed at this node.
     *
     * @throws IllegalStateException if no view was installed yet
     */
    View view();

    /** The epoch that this node is in. */
    long epoch();

    /**
     * Completes when this node is in the group's view for the first time, or with {@link NotExecutedException} if it
     * leaves first.
     */
    CompletableFuture<View> joined();

    /**
     * Submits a message to the listeners of all members, including this node's.
     *
     * @param payload copied before the call returns; its position and limit are not changed
     * @param level the delivery guarantee
     * @return the position in the log, once the message is certain to be delivered at every member of this and of all
     *     later views. A message of level {@link Delivery#BEST_EFFORT} or {@link Delivery#RELIABLE} is not an entry of
     *     the log: its receipt has the index of the entry before it. Fails with {@link NotExecutedException} or
     *     {@link OutcomeUnknownException}
     */
    CompletableFuture<Receipt> submit(ByteBuffer payload, Delivery level);

    /** Submits a message at level {@link Delivery#ATOMIC}. */
    default CompletableFuture<Receipt> submit(ByteBuffer payload) {
        return submit(payload, Delivery.ATOMIC);
    }

    /**
     * Submits a message at level {@link Delivery#ATOMIC} with an id for deduplication. Messages with the same id are
     * delivered once, no matter how often or where they are submitted. The first one in the log is delivered, and all
     * others are acknowledged with its receipt. It is therefore safe to submit a message again after
     * {@link OutcomeUnknownException}, even at another member. The group remembers at least the last 131,072 ids.
     *
     * @param payload copied before the call returns; its position and limit are not changed. It is not compared:
     *     messages with the same id count as the same message
     * @param id 1 to 64 characters of {@code [A-Za-z0-9._-]}
     * @return see {@link #submit(ByteBuffer, Delivery)}
     * @throws IllegalArgumentException if the id is invalid
     */
    CompletableFuture<Receipt> submit(ByteBuffer payload, String id);

    /**
     * Returns the messenger for the direct messages of a subject. Each subject has its own receiver, so independent
     * parts of an application can share a group. There is nothing to create or to close. Names that begin with
     * {@code consort.} are reserved.
     *
     * @param name 1 to 64 characters of {@code [A-Za-z0-9._-]}
     * @throws IllegalArgumentException if the name is invalid
     */
    Messenger subject(String name);

    @Override
    default Registration registerReceiver(Consumer<DirectMessage> receiver) {
        return subject(DEFAULT_SUBJECT).registerReceiver(receiver);
    }

    @Override
    default Recipient to(MemberId member) {
        return subject(DEFAULT_SUBJECT).to(member);
    }

    @Override
    default CompletableFuture<Map<MemberId, Outcome<ByteBuffer>>> ask(
            Collection<MemberId> members, ByteBuffer payload, Duration timeout) {
        return subject(DEFAULT_SUBJECT).ask(members, payload, timeout);
    }

    @Override
    default CompletableFuture<Map<MemberId, Outcome<ByteBuffer>>> askAll(ByteBuffer payload, Duration timeout) {
        return subject(DEFAULT_SUBJECT).askAll(payload, timeout);
    }

    @Override
    default CompletableFuture<ByteBuffer> askAny(ByteBuffer payload, Duration timeout) {
        return subject(DEFAULT_SUBJECT).askAny(payload, timeout);
    }

    /**
     * Waits until reads of this member's state are linearizable. Completes when this member has delivered everything
     * that the group had acknowledged at any member before this call. This adds no entry to the log if the protocol
     * supports it. Concurrent reads share the cost of one.
     *
     * @return the receipt of the last entry delivered here, after the messages up to that point. Fails with a
     *     {@link NotExecutedException}: {@link Outcome.Reason#BUSY} if too many reads wait,
     *     {@link Outcome.Reason#BLOCKED} if the group did not answer within {@code read.timeout.ms}, or
     *     {@link Outcome.Reason#NOT_A_MEMBER} if this node is not in the group, or leaves it before the answer. A read
     *     has no effect, so it is always safe to try again
     */
    CompletableFuture<Receipt> readPoint();

    /**
     * Registers a listener until the registration is closed. The listener first receives the current view and the last
     * reported state. After that the listener gets every event. It may get one view twice.
     */
    Registration listen(GroupListener listener);

    /**
     * Returns the API of the model of this type in this group, for example {@code org.consort.control.Control}. Returns
     * the same object every time, starting when {@link Node#join} returns. It remains valid when this node is excluded
     * and rejoins. Anything that is registered with it before this node is in the group takes effect from the first
     * entry of the log. While this node is not in the group's view, requests fail with
     * {@link Outcome.Reason#NOT_A_MEMBER}.
     *
     * @throws IllegalArgumentException if this node does not have this model; the message lists the group's models
     */
    <T> T get(Class<T> type);

    /** The stack of the epoch that this node is in. Before the node is in the group, the stack that is configured. */
    ProtocolStack stack();

    /** The operations for operators: backups, changes of the stack and of the voters, and version levels. */
    GroupAdmin admin();

    /** The operations for modules that build on a group, such as models and add-ons. */
    @Provisional
    GroupSpi spi();

    /** The group's counters, gauges and settings, sorted by name. */
    Statistics statistics();

    /**
     * Makes a graceful {@link #leave} wait until the registration is closed, but no longer than {@code leave.grace.ms}.
     * Use it for work that must end before another member takes over. The group works as usual meanwhile. A crash or an
     * exclusion does not wait.
     *
     * @param onLeave called once, with the time limit, on the thread that calls {@code leave}. It must not block
     * @throws NotExecutedException if {@code leave} has been called already
     */
    Registration delayLeave(Consumer<Duration> onLeave);

    /**
     * Leaves the group gracefully. First, leaders' tasks end and holders release their locks; see {@link #delayLeave}.
     * Next, replicated services write their checkpoints. Then the members agree on a view without this node. Completes
     * when the node has left.
     */
    CompletableFuture<Void> leave();
}
