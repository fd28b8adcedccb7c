package org.consort.host.admission.join;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Group.Condition.Kind;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.admission.copies.CrashReports;
import org.consort.host.admission.copies.OwnCrashReport;
import org.consort.host.admission.copies.RemainingCopies;
import org.consort.host.admission.transfer.Credit;
import org.consort.host.admission.transfer.JoinThrottle;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.JoinResponse;
import org.consort.host.base.wire.JoinResponse.Verdict;
import org.consort.host.base.wire.LogAnnouncement;
import org.consort.host.base.wire.LogPosition;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.base.wire.ViewCodec;
import org.consort.host.durable.recovery.Replicas;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Performs a member's side of a join. It answers join requests according to the {@link AdmissionPolicy}, sends the
 * group's state to joiners, and asks the protocol to admit them when they have caught up. {@link Joiner} lists the
 * steps. Runs on the group's thread.
 */
public final class Sponsor implements MembershipListener {

    private static final long FAILURE_NANOS = 5_000_000_000L;
    private static final Logger LOG = PlainTextLogger.of(Sponsor.class);
    private static final int TRANSFER_LIMIT = 4;
    private static final int UNANSWERED_LIMIT = 64;
    private static final int RESTARTS_LIMIT = 64;

    private final MemberContext context;
    private final GroupState state;
    private final PeerLinks peers;
    private final LogRetention retention;
    private final AdmissionPolicy admission;
    private final Joiner joiner;
    private final Replicas replicas;
    private final CrashReports crashReports;
    private final OwnCrashReport ownReport;
    private final RemainingCopies remainingCopies;

    private final long silenceLimitNanos;
    private final Map<MemberId, StateSender> transfers = new LinkedHashMap<>();
    private final Conditions.Source failing;
    /** The time until which joiners have to wait after this member has failed to write the group's state. */
    private long failureEndNanos;

    private final Map<MemberId, JoinRequest> unanswered = new HashMap<>();

    /** For each joiner's name, how often its transfer broke because it fell too far behind. */
    private final Map<String, Integer> restarts = new HashMap<>();

    public Sponsor(
            MemberContext context,
            GroupState state,
            PeerLinks peers,
            LogRetention retention,
            AdmissionPolicy admission,
            Joiner joiner,
            Replicas replicas,
            CrashReports crashReports,
            OwnCrashReport ownReport,
            RemainingCopies remainingCopies) {
        this.context = context;
        this.failing = context.conditions().source(Kind.TRANSFER_FAILING);
        this.state = state;
        this.peers = peers;
        this.retention = retention;
        this.admission = admission;
        this.joiner = joiner;
        this.replicas = replicas;
        this.crashReports = crashReports;
        this.ownReport = ownReport;
        this.remainingCopies = remainingCopies;
        HostSettings.Timing timing = context.settings().timing();
        this.silenceLimitNanos = 3 * timing.suspicionNanos();
    }

    /** Answers a join request that arrived before the link to its sender was up. Called when that link comes up. */
    public void linked(MemberId to, long nowNanos) {
        JoinRequest request = unanswered.remove(to);
        if (request != null) {
            answer(to, peers.pathTo(to), request, nowNanos);
        }
    }

    /** Answers a node's join request. */
    public void onJoinRequest(MemberId from, NetworkPath path, JoinRequest request, long nowNanos) {
        if (!request.joiner().id().equals(from)) {
            throw new MalformedException(from + " asks for " + request.joiner().id());
        }
        // If the sender is a replica of the durable log, the link that the protocol uses for it is left unchanged.
        if (replicas.find(from).isEmpty()) {
            peers.keepUntil(from, path, request.address(), nowNanos + silenceLimitNanos);
        }
        answer(from, path, request, nowNanos);
    }

    private void answer(MemberId from, NetworkPath path, JoinRequest request, long nowNanos) {
        if (context.isServing() && !state.stalled().isEmpty() && replicas.isSupersededBy(request.copy())) {
            // The joiner can continue with its state only when no member is left.
            context.finish(End.EXCLUDED, "the group has continued without this member");
            return;
        }
        remainingCopies.asked(request, nowNanos);
        if (transfers.containsKey(from) && transfers.get(from).isCatchUp) {
            end(from);
        }
        if (!context.isServing() || request.copy().kind() == StateCopy.Kind.RETAINED) {
            crashReports.sendOwnReports(from, nowNanos);
        }
        JoinResponse response = isElsewhere(request, path) ? redirectResponse() : response(request, nowNanos);
        boolean sent = peers.send(from, FrameKind.JOIN_RESPONSE, response.write(new ByteWriter()), nowNanos);
        if (!sent && unanswered.size() < UNANSWERED_LIMIT) {
            unanswered.put(from, request);
        }
        if (sent && response.verdict() == Verdict.ACCEPTED) {
            accept(request, nowNanos);
        } else if (sent && response.verdict() == Verdict.CATCH_UP) {
            end(from);
            beginCatchUp(request.joiner(), nowNanos);
        } else if (response.verdict() == Verdict.REFUSED) {
            LOG.info("group={} joiner={} refused=\"{}\"", context.name(), from, response.why());
        }
    }

    private boolean isElsewhere(JoinRequest request, NetworkPath path) {
        // A node that has another group's log is not redirected. It would move to the group's transport, return to the
        // transport that its log names, and repeat this forever.
        return (context.isServing() || isMissingVoter(request))
                && admission.otherLog(request).isEmpty()
                && (!request.copy().isDurable() || request.copy().epoch() < state.epoch())
                && (path != state.mainPath() || !request.joiner().addresses().containsKey(path.transport));
    }

    private JoinResponse redirectResponse() {
        return respond(Verdict.ELSEWHERE, "the group runs on transport '" + state.mainPath().transport + "'");
    }

    private JoinResponse response(JoinRequest request, long nowNanos) {
        if (isMissingVoter(request)) {
            return admission
                    .refusal(request, state.view())
                    .map(why -> respond(Verdict.REFUSED, why))
                    .orElseGet(() -> respond(Verdict.CATCH_UP, ""));
        }
        if (!context.isServing()) {
            return joiner.notInGroup(request);
        }
        MemberId id = request.joiner().id();
        View view = state.view();
        if (request.copy().isDurable()
                && (state.isDurable()
                        || request.copy().timeline() == view.timeline()
                                && request.copy().epoch() > state.epoch())) {
            return respond(Verdict.WAIT, "a node with a log enters the view through its protocol");
        }
        if (view.contains(id)) {
            return renew("this incarnation was already admitted, but missed its admission", id);
        }
        Optional<String> clash = admission.refusal(request, view);
        if (clash.isPresent()) {
            return respond(Verdict.REFUSED, clash.get());
        }
        Optional<MemberId> earlier = view.member(id.name()).map(Member::id);
        if (earlier.isPresent() && !id.succeeds(earlier.get())) {
            return renew("the group knows a later incarnation of this node, whose clock was set back", earlier.get());
        }
        if (earlier.isPresent()) {
            // A blocked group can't remove the earlier incarnation, so the joiner's operator is shown why the group is
            // blocked.
            return respond(
                    Verdict.WAIT,
                    admission
                            .blockage()
                            .orElse("the group has not yet removed an earlier incarnation of '" + id.name() + "'"));
        }
        return acceptOrDelay(request, nowNanos);
    }

    /**
     * Returns true if the group is blocked and the joiner is a voter that has never had a log. A blocked group can't
     * admit a joiner, so this joiner receives a snapshot and then votes like a node that has restarted with its log.
     */
    private boolean isMissingVoter(JoinRequest request) {
        return canCatchUp()
                && !state.stalled().isEmpty()
                && request.firstLog().covers(state.describe())
                && state.voters().ids().contains(VoterId.of(request.joiner()));
    }

    /** Returns the response to a node that is allowed to join: it is either accepted, or has to wait. */
    private JoinResponse acceptOrDelay(JoinRequest request, long nowNanos) {
        MemberId id = request.joiner().id();
        Optional<String> delay = admission.delay(id, nowNanos).or(() -> retention.referral(request, nowNanos));
        if (delay.isPresent()) {
            return respond(Verdict.WAIT, delay.get());
        }
        if (failing.isRaised() && nowNanos < failureEndNanos) {
            return respond(Verdict.WAIT, failing.message());
        }
        if (!transfers.containsKey(id) && transfers.size() >= TRANSFER_LIMIT) {
            return respond(Verdict.WAIT, context.self() + " is already serving " + TRANSFER_LIMIT + " joiners");
        }
        // The missing members may still have the group's state. The joiner needs their names in case all current
        // members fail.
        List<String> missing = state.missing().names().stream()
                .filter(name -> !name.equals(id.name()))
                .toList();
        return respond(Verdict.ACCEPTED, "", 0, missing);
    }

    private JoinResponse renew(String why, MemberId latest) {
        return respond(Verdict.RENEW, why, latest.incarnation(), List.of());
    }

    private JoinResponse respond(Verdict verdict, String why) {
        return respond(verdict, why, verdict == Verdict.WAIT ? remainingCopies.round() : 0, List.of());
    }

    private JoinResponse respond(Verdict verdict, String why, long number, List<String> others) {
        return new JoinResponse(
                verdict,
                why,
                state.mainPath().transport,
                state.memberAddresses(),
                number,
                others,
                verdict == Verdict.ACCEPTED ? state.describeWithOrigin() : state.describe());
    }

    private void accept(JoinRequest request, long nowNanos) {
        MemberId id = request.joiner().id();
        StateSender present = transfers.get(id);
        if (present != null
                && present.stream.confirmed() == 0
                && !present.stream.isBroken()
                && present.canServe(request.position())) {
            // The joiner repeated its request before it received the first response, so the running transfer need not
            // restart.
            present.heardNanos = nowNanos;
            return;
        }
        end(id);
        begin(newTransfer(request.joiner(), nowNanos), request.position());
    }

    private StateSender newTransfer(Member to, long nowNanos) {
        StateSender outgoing = new StateSender(
                context,
                state,
                peers,
                this::wroteState,
                to,
                context.environment().random(),
                restarts.getOrDefault(to.name(), 0),
                nowNanos);
        transfers.put(to.id(), outgoing);
        return outgoing;
    }

    /**
     * Handles a snapshot request from a node whose log is too old. If no transfer can be started, the node learns that
     * from the answer to its first credit frame.
     */
    public void onCatchUp(MemberId from, long nowNanos) {
        end(from);
        replicas.find(from).ifPresent(who -> beginCatchUp(who, nowNanos));
    }

    private void beginCatchUp(Member to, long nowNanos) {
        if (canCatchUp() && transfers.size() < TRANSFER_LIMIT) {
            StateSender outgoing = newTransfer(to, nowNanos);
            outgoing.isCatchUp = true;
            begin(outgoing, LogPosition.NONE);
        }
    }

    private boolean canCatchUp() {
        return replicas.activity() == LogAnnouncement.Activity.READY;
    }

    /**
     * Completes a catch-up transfer once the receiver is close to the end of the log. The receiver's protocol then
     * takes over.
     */
    private void completeCatchUp(StateSender outgoing, long nowNanos) {
        if (!canCatchUp()) {
            end(outgoing.joiner.id());
        } else if (outgoing.hasCaughtUp(nowNanos)) {
            state.durableProtocol().snapshotRecord().ifPresent(outgoing::complete);
        }
    }

    /** Sends the entries after the joiner's position if that is possible, and otherwise the whole state. */
    private void begin(StateSender outgoing, LogPosition position) {
        MemberId id = outgoing.joiner.id();
        Optional<String> refusal = retention.refusal(id.name(), position);
        String kind = refusal.map(why -> "kind=full why=\"" + why + "\"")
                .orElse("kind=incremental after=" + position.index());
        LOG.info("group={} joiner={} transfer=begins index={} {}", context.name(), id, state.lastIndex(), kind);
        context.counters().add(Count.TRANSFERS_SENT);
        if (refusal.isPresent()) {
            outgoing.begin();
        } else {
            context.counters().add(Count.TRANSFERS_INCREMENTAL_SENT);
            outgoing.beginAfter(position, retention.after(position));
        }
    }

    /** Records that a model has ejected a member, so that the member can't rejoin with its own state. */
    public void ejected(MemberId member) {
        retention.ejected(member);
    }

    /** Handles a flow-control credit, by which a joiner reports how much of its transfer it has processed. */
    public void credit(MemberId from, ByteReader in, long nowNanos) {
        long transfer = in.getLong();
        Credit credit = new Credit(in.getLong(), in.getLong(), in.getInt(), in.getLong());
        in.atEnd();
        StateSender outgoing = transferOf(from, transfer, nowNanos);
        if (outgoing != null && outgoing.transfer == transfer) {
            outgoing.credit(credit, nowNanos);
            if (outgoing.isCatchUp) {
                if (!outgoing.isComplete) {
                    completeCatchUp(outgoing, nowNanos);
                }
            } else if (!outgoing.isRecorded && outgoing.hasSentState()) {
                outgoing.isRecorded = true;
                // Records the joiner on disk, because if this member fails now, the joiner may be the only node that
                // has the state.
                ownReport.recordJoiner(outgoing.joiner);
            }
            if (outgoing.isComplete && outgoing.stream.processed() == outgoing.stream.end()) {
                arrived(from);
            }
        }
    }

    /**
     * Returns the transfer that a joiner's frame refers to, or null if there is none. In that case the joiner is
     * notified that the transfer has ended, because it still receives this member's heartbeats and would otherwise wait
     * forever.
     */
    private @Nullable StateSender transferOf(MemberId from, long transfer, long nowNanos) {
        StateSender outgoing = transfers.get(from);
        // The joiner received part of this transfer but has restarted its join since, so it has no record of the
        // transfer any more.
        boolean forgotten =
                transfer == StateReceiver.NO_TRANSFER && outgoing != null && outgoing.stream.confirmed() > 0;
        boolean another = transfer != StateReceiver.NO_TRANSFER && outgoing != null && outgoing.transfer != transfer;
        if (forgotten) {
            end(from);
        }
        if (outgoing == null || forgotten || another) {
            peers.send(from, FrameKind.ENDED, new ByteWriter().putLong(transfer), nowNanos);
            return null;
        }
        outgoing.heardNanos = nowNanos;
        return outgoing;
    }

    /**
     * Handles a joiner's report that it is ready to be admitted. The joiner is admitted only if it is not far behind
     * this member, because the group's progress depends on all members.
     */
    public void ready(MemberId from, ByteReader in, long nowNanos) {
        long transfer = in.getLong();
        long epoch = in.getLong();
        in.atEnd();
        StateSender outgoing = transferOf(from, transfer, nowNanos);
        if (outgoing == null || outgoing.transfer != transfer) {
            return;
        }
        // The epochs must match, because the joiner has not voted on a later stack and may be unable to run it.
        if (epoch == state.epoch()
                && outgoing.hasCaughtUp(nowNanos)
                && !state.view().contains(from)
                && state.view().member(from.name()).isEmpty()) {
            if (admission.refusedByGroup(outgoing.joiner, state.view()).isPresent()) {
                // The group's stack or state has changed since the join request. The joiner will repeat the request,
                // and then receive the reason for the refusal.
                peers.send(from, FrameKind.ENDED, new ByteWriter().putLong(transfer), nowNanos);
                ownReport.forget(from);
                end(from);
                return;
            }
            if (ownReport.recordJoiner(outgoing.joiner)) {
                state.protocol().admit(outgoing.joiner, nowNanos);
            }
        }
    }

    /**
     * Handles a heartbeat. If its sender is a joiner, records that the joiner is alive, and ends the transfer once the
     * joiner reports that it is a member.
     */
    public void onHeartbeat(MemberId from, Heartbeat heartbeat, long nowNanos) {
        StateSender outgoing = transfers.get(from);
        if (outgoing != null) {
            outgoing.heardNanos = nowNanos;
        }
        if (heartbeat.copy().isMember()) {
            arrived(from);
        }
    }

    /** Ends the transfer to a joiner that has become a member and no longer needs its sponsor. */
    private void arrived(MemberId joiner) {
        if (transfers.containsKey(joiner) && state.view().contains(joiner)) {
            LOG.info("group={} joiner={} transfer=done", context.name(), joiner);
            restarts.remove(joiner.name());
            end(joiner);
        }
    }

    /** Appends a block that this member has delivered to all running transfers. */
    public void delivered(Block block) {
        if (!transfers.isEmpty()) {
            transfers.values().forEach(outgoing -> outgoing.block(block));
        }
    }

    public void termBegins(long term) {
        transfers.values().forEach(outgoing -> outgoing.termBegins(term));
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        if (!transfers.isEmpty()) {
            ByteWriter bytes = new ByteWriter();
            ViewCodec.write(bytes, view);
            transfers.values().forEach(outgoing -> outgoing.view(view, bytes.toBytes()));
        }
    }

    /**
     * Ends all transfers unless the new epoch results from an ordinary voted stack change. A transfer can't follow the
     * log to another transport or past a forced change.
     */
    @Override
    public void epochBegan(View view, Cause cause) {
        if (cause != Cause.VOTED) {
            close();
        }
    }

    /**
     * Records whether this member could write the group's state for a joiner.
     *
     * @param why the reason for the failure, or empty if the state was written
     */
    private void wroteState(String why) {
        failing.set(why.isEmpty() ? "" : context.self().name() + " can't send the group's state to joiners: " + why);
        failureEndNanos = context.now() + FAILURE_NANOS;
    }

    /** Forwards the newly delivered entries to the joiners. Called after every burst of deliveries. */
    public void burstEnd() {
        if (!transfers.isEmpty()) {
            transfers.values().forEach(outgoing -> outgoing.stream.pump());
        }
    }

    /**
     * Ends the transfers that are broken or whose joiner is gone, and advances the other transfers. Called at every
     * tick.
     */
    public void tick(long nowNanos) {
        unanswered.keySet().removeIf(id -> peers.find(id).isEmpty());
        for (StateSender outgoing : List.copyOf(transfers.values())) {
            MemberId id = outgoing.joiner.id();
            peers.extend(id, nowNanos + silenceLimitNanos);
            boolean gone = peers.isGone(id) || nowNanos - outgoing.heardNanos > silenceLimitNanos;
            if (gone
                    || outgoing.stream.isBroken()
                    || outgoing.isComplete
                            && !outgoing.isCatchUp
                            && !state.view().contains(id)) {
                LOG.info("group={} joiner={} transfer={}", context.name(), id, gone ? "given-up" : "broken");
                countRestart(id, outgoing);
                if (!outgoing.isComplete && !outgoing.isCatchUp && !state.view().contains(id)) {
                    ownReport.forget(id);
                }
                end(id);
            } else {
                outgoing.tick();
            }
        }
    }

    /**
     * Returns how many bytes per second each member may write so that all joiners can catch up. Called once per tick.
     */
    public long writeLimit(long nowNanos) {
        if (transfers.isEmpty()) {
            return JoinThrottle.UNLIMITED;
        }
        return transfers.values().stream()
                .filter(outgoing -> !outgoing.isCatchUp || !outgoing.isComplete)
                .mapToLong(outgoing -> outgoing.writeLimit(nowNanos))
                .min()
                .orElse(JoinThrottle.UNLIMITED);
    }

    private void countRestart(MemberId id, StateSender outgoing) {
        if (restarts.size() > UNANSWERED_LIMIT) {
            restarts.clear();
        }
        if (outgoing.stream.snapshot().hasDiskFailed()) {
            // Resets the count, because after a broken transfer the snapshot writer would not wait for the joiner, and
            // would therefore need the failed disk again.
            restarts.remove(id.name());
        } else if (outgoing.stream.isBroken()) {
            restarts.merge(id.name(), 1, (before, one) -> Math.min(RESTARTS_LIMIT, before + one));
        }
    }

    public int transfers() {
        return transfers.size();
    }

    private void end(MemberId id) {
        StateSender outgoing = transfers.remove(id);
        if (outgoing != null) {
            outgoing.stream.close();
        }
    }

    public void close() {
        List.copyOf(transfers.keySet()).forEach(this::end);
    }
}
