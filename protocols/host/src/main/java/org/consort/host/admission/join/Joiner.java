package org.consort.host.admission.join;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consort.Force;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.admission.copies.LastViewReader;
import org.consort.host.admission.copies.OwnCrashReport;
import org.consort.host.admission.discovery.GroupSearch;
import org.consort.host.admission.discovery.Seeds.Seed;
import org.consort.host.admission.discovery.Seeds.Status;
import org.consort.host.admission.policy.RecoveryPolicy;
import org.consort.host.admission.policy.RecoveryPolicy.Action;
import org.consort.host.admission.policy.RecoveryPolicy.Decision;
import org.consort.host.admission.policy.Unheard;
import org.consort.host.admission.policy.Unheard.Doubt;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.network.EarlyFrames;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.base.wire.FirstLog;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.JoinResponse;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.durable.backup.BackupRestore;
import org.consort.host.durable.backup.StateRescue;
import org.consort.host.durable.recovery.GroupRecovery;
import org.consort.host.durable.recovery.TransportRedirect;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.HostSettings.Bootstrap;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.LocalSnapshot;
import org.consort.host.retained.RetainedState;
import org.consort.host.retained.SavedCopy;
import org.consort.internal.InvariantViolation;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.transport.ChannelHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Performs the joining node's side of a join, from the search for the group to the node's first view. The steps appear
 * in this order in this file:
 *
 * <ol>
 *   <li><b>Search.</b> {@link GroupSearch} dials the seeds, and this node sends a join request to each node that it
 *       reaches.
 *   <li><b>Answer.</b> A member accepts the node and becomes its {@link Sponsor}, or responds with the reason why it
 *       does not. {@link AdmissionPolicy} has the rules.
 *   <li><b>Transfer.</b> {@link StateReceiver} receives a snapshot, and then the entries that were ordered since.
 *   <li><b>Ready.</b> The node has caught up and has links with all members. Its sponsor asks the protocol to admit it.
 *   <li><b>View.</b> The node applies the view that contains it, and starts its protocol.
 * </ol>
 *
 * <p>If a round of the search finds no member, the {@link RecoveryPolicy} may let the node bootstrap the group, or
 * continue the group with {@link RetainedStateRestart}. If a step fails, the search begins again. Runs on the group's
 * thread.
 */
public final class Joiner {
    private static final Logger LOG = PlainTextLogger.of(Joiner.class);

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final Membership membership;
    private final MemberModels models;
    private final PeerLinks peers;
    private final GroupSearch search;
    private final GroupRecovery recovery;
    private final LastViewReader lastView;
    private final OwnCrashReport ownReport;
    private final TransportRedirect redirect;
    private final RetainedStateRestart retainedRestart;
    private final BootstrapRules bootstrap;
    private final BackupRestore backup;
    private @Nullable StateReceiver receiver;
    private int stalls;

    public Joiner(
            MemberContext context,
            GroupState state,
            RetainedState retained,
            Membership membership,
            MemberModels models,
            PeerLinks peers,
            GroupSearch search,
            GroupRecovery recovery,
            LastViewReader lastView,
            OwnCrashReport ownReport,
            TransportRedirect redirect,
            BackupRestore backup,
            StateRescue rescue) {
        this.context = context;
        this.state = state;
        this.retained = retained;
        this.membership = membership;
        this.models = models;
        this.peers = peers;
        this.search = search;
        this.recovery = recovery;
        this.lastView = lastView;
        this.ownReport = ownReport;
        this.redirect = redirect;
        this.retainedRestart =
                new RetainedStateRestart(context, state, retained, membership, models, search, redirect, ownReport);
        this.bootstrap = new BootstrapRules(context, state, search.seeds(), rescue);
        this.backup = backup;
    }

    // ---- 1. search

    /**
     * Advances the search for the group. Called at every tick while this node is searching, and when a link comes up.
     */
    public void search(long nowNanos) {
        if (!lastView.isReading() && !retainedRestart.isBusy()) {
            if (recovery.hasLog()) {
                state.memberAddresses().forEach(search::addCandidate);
            }
            search.tick(nowNanos);
            askNext(nowNanos);
            endRound(nowNanos);
        }
    }

    /** Records that a node was reached at an address, and sends the next join request if one is due. */
    public void greeted(NetworkPath path, String address, MemberId id, long nowNanos) {
        search.greeted(path, address, id, nowNanos);
        askNext(nowNanos);
    }

    /** Records that the connection attempt to an address has failed, which may end the current round. */
    public void connectFailed(
            TransportAddress address, ChannelHandler.ConnectFailure refusal, String why, long nowNanos) {
        search.connectFailed(address, refusal, why);
        endRound(nowNanos);
    }

    /** Handles a heartbeat that arrives while this node is joining. The sender's address is empty if it is unknown. */
    public void onHeartbeat(MemberId from, NetworkPath path, String address, Heartbeat heartbeat, long nowNanos) {
        receiverFrom(from).ifPresent(coming -> coming.onHeartbeat(nowNanos));
        if (heartbeat.copy().isMember() && !address.isEmpty()) {
            search.contacted(from);
            // Members dial the group's seeds. Learning the sender's address lets this node find a group in which none
            // of this node's own seeds is a member.
            search.learn(path.address(address).seenFrom(state.mainPath().transport));
        }
    }

    private void askNext(long nowNanos) {
        if (receiver == null) {
            search.nextToAsk(nowNanos).ifPresent(seed -> ask(seed, nowNanos));
        }
    }

    private void ask(Seed seed, long nowNanos) {
        MemberId to = seed.id.orElseThrow();
        JoinRequest request = new JoinRequest(
                context.introduction(),
                peers.pathTo(to).address,
                context.group().protocolVersions(),
                models.versions(),
                recovery.describeForJoin(),
                List.copyOf(retained.mayHaveState()),
                seed.round,
                retained.position(),
                firstLog());
        peers.send(to, FrameKind.JOIN_REQUEST, request.write(new ByteWriter()), nowNanos);
    }

    /**
     * Returns the durable log that this node has agreed to create and may still create. Once the node has been on
     * another timeline, for example after a force, there is none, because its vote must not revive the old timeline.
     */
    private FirstLog firstLog() {
        FirstLog agreed = recovery.firstLog();
        return !recovery.hasLog() && lastView.wasLastOn(agreed.timeline()) ? agreed : FirstLog.NONE;
    }

    // ---- 2. answer

    /** Handles the response to a join request of this node. */
    public void answered(MemberId from, JoinResponse response, long nowNanos) {
        Optional<Seed> seed = search.seedOf(from);
        if (retainedRestart.isBusy() || seed.isEmpty()) {
            return;
        }
        search.learnFrom(response);
        boolean isObsolete = response.verdict() == JoinResponse.Verdict.WAIT && recovery.supersedes(response.copy());
        if (isObsolete) {
            retained.saved().ifPresent(SavedCopy::noteObsoleteLog);
        }
        switch (isObsolete ? JoinResponse.Verdict.NOT_IN : response.verdict()) {
            case NOT_IN -> {
                seed.get().update(Status.NOT_IN, from + " is not in the group either");
                seed.get().others = response.others();
                seed.get().copy = isObsolete ? StateCopy.NONE : response.copy();
            }
            case WAIT -> {
                seed.get().update(Status.TURNED_AWAY, "wait: " + response.why());
                seed.get().round = response.roundOrIncarnation();
            }
            case REFUSED -> {
                context.modules().rejectIfIncompatible(response.why());
                seed.get().refuse("refused: " + response.why());
            }
            case RENEW -> {
                context.notes().noteIncarnation(response.roundOrIncarnation());
                context.finish(End.MUST_REJOIN, response.why());
            }
            case ELSEWHERE -> redirected(seed.get(), response);
            case ACCEPTED -> accepted(seed.get(), from, response);
            case CATCH_UP -> beginFirstLog(from, response);
        }
        if (context.isJoining()) {
            askNext(nowNanos);
            endRound(nowNanos);
        }
    }

    private void accepted(Seed seed, MemberId by, JoinResponse response) {
        InvariantViolation.check(receiver == null, "a second state transfer begins");
        LOG.info("group={} member={} sponsor={}", context.name(), context.self(), by);
        retainedRestart.refuseForce(by + " is in the group, and is admitting this node");
        if (context.notes().hasBackup() && !recovery.hasLog()) {
            backup.refuseToJoin(by);
        } else if (retainedRestart.refusesToJoin(by, response.copy())) {
            seed.update(Status.TURNED_AWAY, by + " does not know this node's saved state");
        } else {
            if (recovery.hasLog()) {
                // This node has a log on disk, but the group has since changed to an in-memory stack.
                recovery.beginTransfer();
            } else {
                context.enter(Phase.RECEIVING);
            }
            state.missing().learn(response.others());
            receiver = new StateReceiver(context, state, retained, models, peers, this, by, false);
            context.explain(by + " is admitting this node; waiting for the group's state");
        }
    }

    /**
     * Handles the response that the group runs on a specific transport. If this node is on a different transport, it
     * repeats the join over the group's transport with a new incarnation.
     */
    private void redirected(Seed seed, JoinResponse response) {
        seed.update(Status.TURNED_AWAY, response.why());
        if (response.transport().equals(state.mainPath().transport)) {
            return;
        }
        if (!redirect.isPossible(response.transport())) {
            seed.update(
                    Status.TURNED_AWAY,
                    "refused: " + response.why() + ", which this node does not have: configure one with that name");
        } else {
            redirect.to(response.transport(), response.why());
        }
    }

    // ---- 3. transfer

    /** Requests the state of the given node, because this node's log is too old to catch up entry by entry. */
    public void catchUp(MemberId from, long nowNanos) {
        if (peers.send(from, FrameKind.CATCH_UP, new ByteWriter(), nowNanos)) {
            recovery.beginTransfer();
            receiver = new StateReceiver(context, state, retained, models, peers, this, from, true);
            context.explain("this node's log is too old; waiting for the state of " + from);
        }
    }

    /**
     * Starts receiving the snapshot from which this node creates its first log. This happens if this node is a voter
     * that stopped before it had a log, and the group can't admit it without its vote.
     */
    private void beginFirstLog(MemberId from, JoinResponse response) {
        if (!firstLog().covers(response.copy())) {
            throw new MalformedException("a snapshot for a log that this node has not agreed to begin");
        } else if (context.notes().hasBackup()) {
            backup.refuseToJoin(from);
            return;
        }
        retainedRestart.refuseForce(from + " has the group's log, and is sending it to this node");
        recovery.beginTransfer();
        receiver = new StateReceiver(context, state, retained, models, peers, this, from, true);
        context.explain("this node is a voter without a log; waiting for the state of " + from);
    }

    /** See {@link GroupRecovery#caughtUp}. */
    void caughtUp(byte[] checkpoint) {
        close();
        search.restart(context.now());
        recovery.caughtUp(checkpoint);
    }

    /** Returns the running state transfer to this node, or empty if no sponsor was found yet. */
    public Optional<StateReceiver> receiver() {
        return Optional.ofNullable(receiver);
    }

    /** Like {@link #receiver}, but only if the given node is the sponsor. */
    public Optional<StateReceiver> receiverFrom(MemberId sponsor) {
        return receiver().filter(coming -> coming.sponsor.equals(sponsor));
    }

    /**
     * Adopts the host's part of a snapshot, after the models have been restored from that snapshot. Returns the reason
     * if this node can't adopt it.
     */
    Optional<String> adopt(GroupSnapshot.Head head) {
        return state.adopt(head).or(recovery::refusal).or(state::otherTransport);
    }

    /**
     * Hands the remaining parts of this node's retained state over to the new state machines, for an incremental
     * transfer. Returns the reason if that is not possible.
     *
     * @param restored how many models have already been restored from the retained state
     */
    Optional<String> resume(LocalSnapshot own, int restored) {
        GroupSnapshot.Head head = own.head();
        // Once a part of the state is handed over, only the state machines have it. So the handover must not begin if
        // this node can't run the stack, which would keep them from starting.
        if (state.stackOf(head.stack()).isEmpty()) {
            retained.requireFullTransfer();
        }
        if (!retained.resumable().equals(Optional.of(own)) || !own.handOver(state.machines(), restored)) {
            return Optional.of("this node can't continue from its own state now");
        }
        retained.resumed();
        context.counters().add(Count.TRANSFERS_INCREMENTAL_RECEIVED);
        return adopt(head);
    }

    /** Returns true while another thread is restoring the models. */
    public boolean isRestoring() {
        return models.isRestoring() || receiver != null && receiver.isRestoring();
    }

    // ---- 4. ready

    /**
     * Prepares the admission once this node has caught up. Returns true if the node may ask to be admitted, which
     * requires that the members would receive a report if it crashed from now on.
     */
    boolean prepareAdmission() {
        String protocol = state.namedStack().protocol();
        if (context.modules().isGivenUp(protocol)) {
            String why = "the group runs on protocol '" + protocol + "', which is not installed here";
            context.execute(() -> context.finish(End.MUST_REJOIN, why));
            return false;
        }
        if (!membership.prepareProtocol()
                || !ownReport.isPrepared(() -> receiver().ifPresent(coming -> coming.tick(context.now())))) {
            return false;
        }
        membership.caughtUp();
        return true;
    }

    // ---- 5. view

    /**
     * Completes the join. Called when the transferred log has reached the view that contains this node.
     *
     * @param early protocol frames that arrived before the view
     */
    void admitted(View view, EarlyFrames early) {
        membership.join(view, early);
        close();
    }

    // ---- if no member is found

    private void endRound(long nowNanos) {
        if (receiver != null || retainedRestart.isBusy() || !search.endRound() || retainedRestart.staysOut()) {
            return;
        }
        Decision decision = decide(unheard(nowNanos));
        Optional<String> obstacle = decision.action() == Action.BOOTSTRAP ? bootstrap.obstacle() : Optional.empty();
        if (retainedRestart.giveUpIfOutdated(decision.action())) {
            search.pause(nowNanos);
        } else if (decision.action() == Action.CONTINUE
                && retained.saved().isPresent()
                && !search.isContactWaitOver(nowNanos)) {
            // Nodes that start at the same time may have a newer state, for example after a force.
            search.pause(nowNanos);
        } else if (decision.action() == Action.CONTINUE) {
            retainedRestart.restore();
        } else if (decision.action() != Action.BOOTSTRAP) {
            keepSearching(decision, nowNanos);
        } else if (obstacle.isPresent()) {
            search.pause(nowNanos);
            context.status().misconfigured(obstacle.get(), nowNanos);
            context.explain(search.seeds().explain(obstacle.get()));
        } else if (models.isUsed()) {
            context.finish(End.MUST_REJOIN, "the group whose state this node was restoring is gone");
        } else if (context.notes().hasBackup()) {
            backup.bootstrap();
        } else {
            membership.bootstrap();
        }
    }

    /**
     * Returns the nodes that may have the group's state but have not answered, according to the records of this node
     * and of the nodes that did answer.
     */
    private Unheard unheard(long nowNanos) {
        Set<String> former = retained.mayHaveState();
        former.addAll(search.contactedBy());
        if (!state.stack().isInMemory()) {
            // Any configured member of a durable group may have its log, although this node's disk is empty.
            former.addAll(context.settings().staticMembers());
        }
        Set<Doubt> doubts = new HashSet<>();
        if (context.notes().isLastViewLost()) {
            doubts.add(Doubt.LAST_VIEW_LOST);
        }
        if (!search.isContactWaitOver(nowNanos)) {
            doubts.add(Doubt.UNKNOWN_MEMBERS);
        }
        Unheard all = search.seeds().unheard(former, doubts);
        if (retained.saved().isEmpty() || retainedRestart.isOutdated()) {
            return all;
        }
        // A saved state does not wait for the nodes that only others name. The group can have continued only with the
        // nodes that this node knew, and their answers show whether it has.
        former.retainAll(all.nodes());
        return new Unheard(former, all.doubts());
    }

    private Decision decide(Unheard unheard) {
        StateCopy own = recovery.describe().exists() ? recovery.describe() : bootstrap.own();
        Optional<Force> force = retainedRestart.dueForce().filter(how -> retained.index() > 0);
        if (force.isPresent()) {
            own = retained.describe();
        } else if (context.settings().bootstrap() == Bootstrap.ALWAYS && !own.isDurable() && !retained.wasSuspended()) {
            force = Optional.of(Force.IF_BLOCKED);
        }
        Map<String, StateCopy> copies = bootstrap.others();
        Decision decision = RecoveryPolicy.decide(context.self().name(), own, copies, unheard, force);
        Optional<StateCopy> longer =
                RecoveryPolicy.longerLog(own, own.tail(), copies).map(Map.Entry::getValue);
        if (decision.action() != Action.CONTINUE || force.isPresent() || longer.isEmpty()) {
            return decision;
        }
        retained.deferTo(longer.get());
        return RecoveryPolicy.decide(context.self().name(), retained.describe(), copies, unheard, force);
    }

    private void keepSearching(Decision decision, long nowNanos) {
        search.pause(nowNanos);
        search.seeds().misconfiguration().ifPresent(why -> context.status().misconfigured(why, nowNanos));
        if (recovery.hasLog()) {
            recovery.refused(search.seeds().misconfiguration().orElse(""));
            recovery.found(search.seeds().copies());
            return;
        }
        String why = decision.why();
        if (!bootstrap.hasProtocol() && retained.index() == 0) {
            why = "this node can't bootstrap the group without protocol '"
                    + state.namedStack().protocol() + "'; it has "
                    + context.modules().protocolTypes() + ": install that bundle, or correct 'protocol'";
        } else if (why.isEmpty() && decision.action() == Action.WAIT) {
            why = context.settings().bootstrap() == Bootstrap.NEVER
                    ? "this node never bootstraps a group (bootstrap=never)"
                    : bootstrap.backups().orElseGet(search.seeds()::bootstrapNode);
        } else if (decision.action() == Action.WAIT && retained.index() > 0) {
            why += retainedRestart.adviceToForce();
        } else if (decision.action() == Action.WAIT && search.isContactWaitOver(nowNanos)) {
            why += search.seeds().lostStateAdvice();
        }
        if (retainedRestart.dueForce().isPresent()) {
            retainedRestart.refuseForce(why);
        }
        context.explain(search.seeds().explain(why));
    }

    /**
     * Requests that the group continue from this node's retained state, because an operator asserts that no node has
     * newer state. Returns false if this node has retained no state, or is receiving the group's state.
     */
    public boolean forceRetained(
            ProtocolStack wanted, Force how, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        return receiver == null && retainedRestart.forceRetained(wanted, how, outcome);
    }

    /** Returns the response to another node's join request while this node is not a member either. */
    JoinResponse notInGroup(JoinRequest request) {
        List<String> addresses = search.onJoinRequest(request.joiner());
        StateCopy own = recovery.describe();
        if (context.phase() == Phase.READING || lastView.isReading() || recovery.hasLog()) {
            String why = recovery.hasLog() ? "" : "this node is reading its files: ";
            return new JoinResponse(
                    JoinResponse.Verdict.WAIT,
                    why + context.status().stateDetail(),
                    "",
                    addresses,
                    0,
                    List.copyOf(retained.mayHaveState()),
                    recovery.describeForJoin());
        }
        return new JoinResponse(
                JoinResponse.Verdict.NOT_IN,
                context.status().stateDetail(),
                "",
                addresses,
                0,
                List.copyOf(retained.mayHaveState()),
                own.exists() ? own : bootstrap.answer());
    }

    // ---- if a step fails

    /**
     * Restarts the join because the transfer from the given sponsor makes no progress. The next round tries the other
     * members.
     */
    void stalled(MemberId sponsor, boolean mayBeInView) {
        stalls++;
        search.skip(sponsor);
        restart("the state transfer from " + sponsor + " made no progress", mayBeInView);
    }

    /** Returns the number of transfers that were restarted because they made no progress. */
    int stalls() {
        return stalls;
    }

    /**
     * Restarts the search after joining through the current sponsor has failed. The next round finds another sponsor,
     * or the same one again.
     *
     * @param mayBeInView whether this incarnation has already asked to be admitted. The node then needs a new
     *     incarnation
     */
    void restart(String why, boolean mayBeInView) {
        LOG.info("group={} member={} join=restarts why=\"{}\"", context.name(), context.self(), why);
        StateReceiver coming = receiver;
        receiver = null;
        if (context.phase() == Phase.RECEIVING) {
            context.enter(Phase.SEARCHING);
        }
        search.restart(context.now());
        context.explain("restarting the join: " + why);
        if (coming != null) {
            coming.close();
            if (retained.isResumed()) {
                retained.retainAgain(state);
            } else if (coming.hasState()
                    && state.view().size() <= 2
                    && state.stack().isInMemory()) {
                // The received state is retained, because in such a small group this node may have the only remaining
                // copy.
                retained.retain(state, state.view().timeline());
            }
        }
        if (mayBeInView || recovery.hasLog()) {
            context.finish(End.MUST_REJOIN, why);
        }
    }

    public void close() {
        retainedRestart.refuseForce(
                "the node is restarting its join; check its status, and force the group again if that is still"
                        + " necessary");
        StateReceiver coming = receiver;
        receiver = null;
        if (coming != null) {
            coming.close();
        }
    }
}
