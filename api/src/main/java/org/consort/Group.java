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
 * A named set of members that share one log. Every member delivers the same entries in the same order, and membership
 * changes (views) are entries of the same log. Members can also send each other {@linkplain Messenger direct messages}.
 *
 * <p>All methods may be called from any thread. Futures of a group and of its models complete on the group's callback
 * thread, which also calls the listeners; a future that fails may already be complete when the call returns. Never wait
 * for such a future in a callback, or in a function that is chained to another such future: the future would have to
 * complete on the thread that is waiting. {@code join} and {@code get} throw {@link IllegalStateException} on that
 * thread. Chain on the future instead, or wait on another thread.
 *
 * <p>A future completes with the result, or exceptionally with a {@link ConsortException} that indicates whether the
 * request was executed. {@link Outcome#of} turns both into a value.
 *
 * <p><b>Waiting for room.</b> A call that returns a future blocks while the group has no room for it, or while this
 * node is joining or rejoining. So a loop of calls loses nothing and keeps its order, even if it ignores the futures.
 * This applies to messages, direct messages, read points and the models, but not to {@link #admin}. The wait ends after
 * {@code submission.wait.ms}, when the node leaves, or when the thread is interrupted, whose flag stays set. The future
 * then fails with {@link Outcome.Reason#BUSY} or {@link Outcome.Reason#NOT_A_MEMBER}, and the node logs a warning.
 * Callbacks never wait, and get that failure at once. For other threads that must not block, use {@link #nonBlocking}.
 */
@ProviderType
public interface Group extends Messenger {

    /** The state of a node in a group. */
    enum State {
        /** The node is looking for members, or is receiving the group's state. Requests wait. */
        JOINING,
        /** The node is in the view, and its submissions are being ordered. */
        ACTIVE,
        /**
         * The node is in the view, but too few members can be reached to order anything, or a part of the stack is
         * being replaced. Submissions are queued, and wait for room when the queue is full.
         */
        BLOCKED,
        /**
         * The node is no longer in the group, because it left or because of an error; {@link Group#stateDetail()} gives
         * the reason. This state is final.
         */
        LEFT
    }

    /**
     * A problem or warning that needs an operator's attention.
     *
     * @param message what happened, and what to do. Its wording may change, so programs should use the kind
     */
    record Condition(Kind kind, String message) {

        /** The kinds of condition, in order of decreasing urgency. */
        public enum Kind {
            /** This node is not {@link State#ACTIVE}. */
            UNAVAILABLE,
            /**
             * Only a restart of the process helps, so the node is not {@linkplain Health#isLive live}. The member has
             * ended although nobody asked it to leave, or for 15 seconds, the group's thread has been stuck or the
             * member has not worked after a full heap.
             */
            RESTART_NEEDED,
            /**
             * The member is stuck as for {@link #RESTART_NEEDED}, but a restart could lose the last copy of the state.
             * The node is live, but not {@linkplain Status#isReady ready}.
             */
            MEMBER_STUCK,
            /** This node's protocol hangs, or has thrown an exception and the node has not rejoined yet. */
            PROTOCOL_FAILED,
            /** This node can't write its log, or a rescue file. */
            DISK_FAILING,
            /**
             * A model no longer trusts this node's state, but no other member has a copy of the state that could
             * replace it.
             */
            STATE_DISTRUSTED,
            /**
             * A part of a model, such as the replica of a service, can't serve at this node. The node is not
             * {@linkplain Status#isReady ready}.
             */
            MODEL_FAILED,
            /**
             * This node can reach a separate group with the same name, or a node whose log has diverged from this
             * node's log.
             */
            OTHER_GROUP,
            /**
             * The group has overwritten entries of this node's log that may have been acknowledged. The message names
             * the files in which they are saved. The condition ends when an operator removes these files. A node also
             * reports the condition while it tries to rejoin the group, and can't tell yet whether the entries need a
             * review.
             */
            ENTRIES_OVERWRITTEN,
            /** This node can't send its state to nodes that are joining the group. */
            TRANSFER_FAILING,
            /**
             * A model refuses requests at this node, because its bundle is being replaced. The node is not
             * {@linkplain Status#isReady ready}. The condition is raised when the model has refused requests for two
             * seconds, so a quick update does not affect readiness. If a model of this node was not ready anyway, it is
             * raised as soon as the old state machine stops.
             */
            MODEL_MISSING,
            /**
             * A part of a model is not serving requests yet, for example because it is loading its state. The node is
             * not {@linkplain Status#isReady ready}.
             */
            MODEL_STARTING,
            /**
             * This node has the name of a voter, or is about to become a voter, but its vote does not count: its log is
             * not on disk, or it runs with another disk. The node serves requests, but is not
             * {@linkplain Status#isReady ready}, because stopping another voter could block the group.
             */
            NOT_VOTING,
            /**
             * A callback is blocking on this node, or submissions are waiting for the slow callbacks of some member.
             * The message identifies the member or the blocking code.
             */
            SLOW_CALLBACKS,
            /** Writes are throttled until a joiner has caught up or a snapshot has been written. */
            WRITES_THROTTLED,
            /** A part of a model still serves requests, but needs action from an operator. The node is still ready. */
            MODEL_DEGRADED,
            /** In an OSGi container, bundles still use the old classes of a Consort bundle that was replaced. */
            REFRESH_NEEDED,
            /** This node's configured policy differs from the group's policy. */
            POLICY_DIFFERS,
            /**
             * A change of this node's security settings or secrets has not taken effect: the edit is invalid or has
             * been deferred, or a peer rejects the first secret of this node's keyring. The links keep their previous
             * level and secret.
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
            SECURITY_TRANSITION,
            /** This node's certificate has expired, or peers would deny it for another reason. Open links continue. */
            CERTIFICATE_UNUSABLE,
            /** The files of this node's certificate have changed, but can't be used. The previous one stays in use. */
            CERTIFICATE_REJECTED,
            /** This node's certificate is in the last sixth of its life, and has less than 30 days left. */
            CERTIFICATE_EXPIRING;

            /** Returns what a condition of this kind means for the node's {@link Health}. */
            @Provisional
            public Health.Severity severity() {
                return switch (this) {
                    case RESTART_NEEDED -> Health.Severity.NOT_LIVE;
                    case UNAVAILABLE,
                            MEMBER_STUCK,
                            PROTOCOL_FAILED,
                            MODEL_FAILED,
                            MODEL_MISSING,
                            MODEL_STARTING,
                            NOT_VOTING -> Health.Severity.NOT_READY;
                    default -> Health.Severity.DEGRADED;
                };
            }

            /** Returns true if a model may raise a condition of this kind. Only the host raises the other kinds. */
            public boolean isRaisedByModels() {
                return this == MODEL_FAILED
                        || this == MODEL_STARTING
                        || this == MODEL_DEGRADED
                        || this == STORE_NEARLY_FULL;
            }
        }
    }

    /**
     * A snapshot of the group's status as seen by one node. It may be out of date, so use it for monitoring, and not to
     * decide which member may act.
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
         * Returns the member that decides the order of the log. The result is empty during an election, and whenever
         * this node is not {@link State#ACTIVE}.
         */
        public Optional<MemberId> leader() {
            return leader;
        }

        /**
         * Returns the voters of a durable group, whether they are running or not. The list is empty for an in-memory
         * group, and until this node has learned the voters.
         */
        public List<VoterId> voters() {
            return voters;
        }

        /**
         * Returns the voters that are not in the view, or whose logs are not on disk, either because the log is still
         * being written or because the disk is failing. The list may be out of date while this node is
         * {@link State#JOINING}.
         */
        public List<VoterId> missingVoters() {
            return missingVoters;
        }

        /** The version levels, sorted by module; empty until this node has joined. */
        public List<VersionLevel> versions() {
            return versions;
        }

        /** Returns the current conditions, the most urgent one first. The list is empty if there are no problems. */
        public List<Condition> conditions() {
            return conditions;
        }

        /**
         * Returns true if the group keeps its state only in memory, and no other reachable node has a copy of that
         * state.
         */
        public boolean hasLastCopy() {
            return hasLastCopy;
        }

        /**
         * Returns the rescue files in this node's data directory, sorted by name. A rescue file is a backup of state
         * that this node has discarded and that the group may lack. A file is listed until an operator removes it, even
         * after a restart.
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

        /** Returns a copy of this status that has the given state and conditions, and no leader. */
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

        /** Returns true if there is a condition of the given kind. */
        public boolean has(Condition.Kind kind) {
            return conditions.stream().anyMatch(condition -> condition.kind() == kind);
        }

        /**
         * Returns true if no model is missing on this node, and no part of a model has failed or is still starting. The
         * node's own state is not considered.
         */
        public boolean areModelsReady() {
            return !has(Condition.Kind.MODEL_FAILED)
                    && !has(Condition.Kind.MODEL_MISSING)
                    && !has(Condition.Kind.MODEL_STARTING);
        }

        /**
         * Returns true if a rolling restart may continue with the next node: this node is active,
         * {@linkplain #areModelsReady its models are ready}, and it is not a {@linkplain Condition.Kind#NOT_VOTING
         * missing voter}. A ready node may still have warnings.
         */
        public boolean isReady() {
            return Health.of("", this).isReady();
        }

        /** Returns true if this node is active and has no conditions to report. */
        public boolean isHealthy() {
            return Health.of("", this).isHealthy();
        }

        /**
         * Returns how many more machines, whichever they are, can fail at the same time without blocking the group.
         * Returns 0 if this node is not active.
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

    /**
     * Returns this node's identity in the group. A node that is wrongly declared dead rejoins under a new incarnation.
     */
    MemberId self();

    /** The state of this node in the group. */
    State state();

    /**
     * Returns the state of this node together with the leader, the voters and the conditions. Programs should use this
     * method instead of parsing {@link #stateDetail} or {@link #statistics}.
     */
    Status status();

    /**
     * Returns a message for operators that explains this node's current state: what happened, why, and what to do. The
     * message is empty if there is nothing to report.
     */
    String stateDetail();

    /**
     * The last view that was installed at this node.
     *
     * @throws IllegalStateException if no view was installed yet
     */
    View view();

    /**
     * Returns the number of the epoch that this node is in. An epoch is the part of the log that one protocol instance
     * orders.
     */
    long epoch();

    /**
     * Returns a future that completes when this node is in the group's view for the first time. The future fails with
     * {@link NotExecutedException} if the node leaves before then.
     */
    CompletableFuture<View> joined();

    /**
     * Returns a view of this group whose calls never wait for room, for event loops and other threads that must not
     * block. Where this group would wait, the future fails at once with {@link Outcome.Reason#BUSY} or
     * {@link Outcome.Reason#NOT_A_MEMBER}, and nothing is logged, so check every future. The view's messengers and
     * models behave in the same way. Everything else is shared with this group. Every call returns the same object, and
     * so does a call on the view.
     */
    Group nonBlocking();

    /**
     * Submits a message to the listeners of all members, including this node's.
     *
     * @param payload copied before the call returns; its position and limit are not changed
     * @param level the delivery guarantee
     * @return the position in the log, once the message is certain to be delivered at every member of the current view
     *     and of all later views. A message of level {@link Delivery#BEST_EFFORT} or {@link Delivery#RELIABLE} is not
     *     an entry of the log: its receipt has the index of the entry before it. Fails with
     *     {@link NotExecutedException} or {@link OutcomeUnknownException}
     */
    CompletableFuture<Receipt> submit(ByteBuffer payload, Delivery level);

    /** Submits a message at level {@link Delivery#ATOMIC}. */
    default CompletableFuture<Receipt> submit(ByteBuffer payload) {
        return submit(payload, Delivery.ATOMIC);
    }

    /**
     * Submits a message at level {@link Delivery#ATOMIC} with an id for deduplication. Messages with the same id are
     * delivered once, no matter how often or where they are submitted. The first such message in the log is delivered,
     * and the duplicates are acknowledged with the receipt of that first message. It is therefore safe to submit a
     * message again after {@link OutcomeUnknownException}, even at another member. The group remembers at least the
     * last 131,072 ids.
     *
     * <p>A different message under a remembered id is not delivered, and fails with {@link Outcome.Reason#REFUSED}.
     * Messages are compared by length and checksum. A message that was delivered while the group's
     * {@linkplain VersionLevel version level} of the host was 0 counts as equal to any other.
     *
     * @param payload copied before the call returns; its position and limit are not changed
     * @param id 1 to 64 characters of {@code [A-Za-z0-9._-]}
     * @return see {@link #submit(ByteBuffer, Delivery)}
     * @throws IllegalArgumentException if the id is invalid
     */
    CompletableFuture<Receipt> submit(ByteBuffer payload, String id);

    /**
     * Returns the messenger for the direct messages of a subject. Each subject has its own receiver, so independent
     * parts of an application can share a group. A subject does not need to be created or closed. Names that begin with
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
     * supports it. Concurrent calls share the cost of a single read point.
     *
     * @return the receipt of the last entry delivered at this member. The future completes after the messages up to
     *     that entry have been delivered. Fails with a {@link NotExecutedException}: {@link Outcome.Reason#BUSY} if
     *     there was no room for the read, {@link Outcome.Reason#BLOCKED} if the group did not answer within
     *     {@code read.timeout.ms}, or {@link Outcome.Reason#NOT_A_MEMBER} if this node is not in the group, or leaves
     *     it before the answer. A read has no effect, so it is always safe to try again
     */
    CompletableFuture<Receipt> readPoint();

    /**
     * Registers a listener until the registration is closed. The listener first receives the current view and the last
     * reported state. After that the listener gets every event. It may get one view twice.
     */
    Registration listen(GroupListener listener);

    /**
     * Returns the API of the model of this type in this group, for example {@code org.consort.control.Control}. The
     * object is available as soon as {@link Node#join} returns, and every call returns the same object. It remains
     * valid when this node is excluded and rejoins. Anything that is registered with it before this node is in the
     * group takes effect from the first entry of the log. While this node is not in the group's view, requests
     * {@linkplain Group wait} for it to join.
     *
     * @throws IllegalArgumentException if this node does not have this model; the message lists the group's models
     */
    <T> T get(Class<T> type);

    /**
     * Returns the stack of this node's current epoch. Until the node has joined the group, returns the configured
     * stack.
     */
    ProtocolStack stack();

    /** Returns the administrative operations: backups, changes of the stack and of the voters, and version levels. */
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
     * @param onLeave called once, with the time limit as its argument, on the thread that calls {@code leave}. It must
     *     not block
     * @throws NotExecutedException if {@code leave} has been called already
     */
    Registration delayLeave(Consumer<Duration> onLeave);

    /**
     * Leaves the group gracefully. First, leaders' tasks end and holders release their locks; see {@link #delayLeave}.
     * Next, replicated services write their checkpoints. Then the members agree on a view without this node. Last, a
     * node with a data directory saves the state of a group in memory, for its next join. Completes when the node has
     * left, or fails with an {@link java.io.UncheckedIOException} as soon as the state can't be saved. The node then
     * keeps trying for some minutes.
     */
    CompletableFuture<Void> leave();
}
