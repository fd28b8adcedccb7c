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
import org.consort.host.base.wire.ViewCodec;
import org.consort.host.durable.recovery.Replicas;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's side of a join: it answers requests by the {@link AdmissionPolicy}, sends joiners the state, and has the
 * protocol admit them when they are ready. {@link Joiner} lists the steps. Group's thread.
 */
public final class Sponsor implements MembershipListener {

    private static final long FAILURE_NANOS = 5_000_000_000L;
    private static final Logger LOG = LoggerFactory.getLogger(Sponsor.class);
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
    private final RemainingCopies remainingCopies;

    private final long silenceLimitNanos;
    private final Map<MemberId, StateSender> transfers = new LinkedHashMap<>();
    private final Conditions.Source failing;
    /** When the next joiner may try it again. */
    private long failureEndNanos;

    private final Map<MemberId, JoinRequest> unanswered = new HashMap<>();

    /** How often joiners have fallen too far behind, by name. */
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
        this.remainingCopies = remainingCopies;
        HostSettings.Timing timing = context.settings().timing();
        this.silenceLimitNanos = 3 * timing.suspicionNanos();
    }

    /** The link to a node is up. The node may have sent its request before that. */
    public void linked(MemberId to, long nowNanos) {
        JoinRequest request = unanswered.remove(to);
        if (request != null) {
            answer(to, peers.pathTo(to), request, nowNanos);
        }
    }

    /** A node asks to join. */
    public void onJoinRequest(MemberId from, NetworkPath path, JoinRequest request, long nowNanos) {
        if (!request.joiner().id().equals(from)) {
            throw new MalformedException(from + " asks for " + request.joiner().id());
        }
        // A replica keeps the link that its protocol uses.
        if (replicas.find(from).isEmpty()) {
            peers.keepUntil(from, path, request.address(), nowNanos + silenceLimitNanos);
        }
        answer(from, path, request, nowNanos);
    }

    private void answer(MemberId from, NetworkPath path, JoinRequest request, long nowNanos) {
        remainingCopies.asked(request, nowNanos);
        if (transfers.containsKey(from) && transfers.get(from).isCatchUp) {
            end(from);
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
        // A node with another group's log would move to that transport, return to the one that its log names, and
        // repeat this forever.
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
            // A blocked group removes nobody, and the joiner's operator needs to know why.
            return respond(
                    Verdict.WAIT,
                    admission
                            .blockage()
                            .orElse("the group has not yet removed an earlier incarnation of '" + id.name() + "'"));
        }
        return acceptOrDelay(request, nowNanos);
    }

    /**
     * Whether the group is blocked, and the joiner is a voter that has never had a log. A blocked group admits nobody,
     * so the joiner gets a snapshot, and then votes like a node that has restarted with its log.
     */
    private boolean isMissingVoter(JoinRequest request) {
        return canCatchUp()
                && !state.stalled().isEmpty()
                && request.firstLog().covers(state.describe())
                && state.voters().ids().contains(VoterId.of(request.joiner()));
    }

    /** The answer to a node that may join, but perhaps not now. */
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
        // They may still have the group's state. The joiner has to know them if all others end.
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
                verdict, why, state.mainPath().transport, state.memberAddresses(), number, others, state.describe());
    }

    private void accept(JoinRequest request, long nowNanos) {
        MemberId id = request.joiner().id();
        StateSender present = transfers.get(id);
        if (present != null
                && present.stream.confirmed() == 0
                && !present.stream.isBroken()
                && present.canServe(request.position())) {
            // It asked again before it had the first answer: the transfer need not start again.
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

    /** A node whose log is too old asks for a snapshot. If there is no transfer, its first credit tells it so. */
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

    /** Once the receiver follows the log closely, its protocol takes over. */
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

    /** A model has ejected a member, so it must not return with its state. */
    public void ejected(MemberId member) {
        retention.ejected(member);
    }

    /** A joiner has processed part of its transfer. */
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
                // If this member fails now, the joiner may be the only one that has the state.
                crashReports.recordJoiner(outgoing.joiner);
            }
            if (outgoing.isComplete && outgoing.stream.processed() == outgoing.stream.end()) {
                arrived(from);
            }
        }
    }

    /**
     * The transfer that a joiner refers to; null if there is none. Then the joiner is told so: it hears this member's
     * heartbeats, and would wait forever for a stream that has ended.
     */
    private @Nullable StateSender transferOf(MemberId from, long transfer, long nowNanos) {
        StateSender outgoing = transfers.get(from);
        // It received part of this transfer, and has started again since, so it knows nothing of the transfer any more.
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
     * A joiner is ready. It is admitted only if it is not far behind here, since the group's progress depends on all
     * members.
     */
    public void ready(MemberId from, ByteReader in, long nowNanos) {
        long transfer = in.getLong();
        long epoch = in.getLong();
        in.atEnd();
        StateSender outgoing = transferOf(from, transfer, nowNanos);
        if (outgoing == null || outgoing.transfer != transfer) {
            return;
        }
        // The joiner has not voted on a later stack, and may be unable to run it.
        if (epoch == state.epoch()
                && outgoing.hasCaughtUp(nowNanos)
                && !state.view().contains(from)
                && state.view().member(from.name()).isEmpty()) {
            if (admission.refusedByGroup(outgoing.joiner, state.view()).isPresent()) {
                // The group's stack or state has changed since it asked. It will ask again, and get the reason.
                peers.send(from, FrameKind.ENDED, new ByteWriter().putLong(transfer), nowNanos);
                crashReports.forget(from);
                end(from);
                return;
            }
            if (crashReports.recordJoiner(outgoing.joiner)) {
                state.protocol().admit(outgoing.joiner, nowNanos);
            }
        }
    }

    /** A heartbeat has arrived. Its sender may be a joiner. */
    public void onHeartbeat(MemberId from, Heartbeat heartbeat, long nowNanos) {
        StateSender outgoing = transfers.get(from);
        if (outgoing != null) {
            outgoing.heardNanos = nowNanos;
        }
        if (heartbeat.copy().isMember()) {
            arrived(from);
        }
    }

    /** A joiner is a member now, and no longer needs its sponsor. */
    private void arrived(MemberId joiner) {
        if (transfers.containsKey(joiner) && state.view().contains(joiner)) {
            LOG.info("group={} joiner={} transfer=done", context.name(), joiner);
            restarts.remove(joiner.name());
            end(joiner);
        }
    }

    /** A block was delivered here. */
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
     * A transfer can follow the log across a voted stack change, but not to another transport or past a forced change.
     */
    @Override
    public void epochBegan(View view, Cause cause) {
        if (cause != Cause.VOTED) {
            close();
        }
    }

    /**
     * This member has written the group's state for a joiner, or could not do so.
     *
     * @param why it could not; empty if it could
     */
    private void wroteState(String why) {
        failing.set(why.isEmpty() ? "" : context.self().name() + " can't send the group's state to joiners: " + why);
        failureEndNanos = context.now() + FAILURE_NANOS;
    }

    /** Called after every burst. Sends what was delivered on to the joiners. */
    public void burstEnd() {
        if (!transfers.isEmpty()) {
            transfers.values().forEach(outgoing -> outgoing.stream.pump());
        }
    }

    /** At every tick. */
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
                    crashReports.forget(id);
                }
                end(id);
            } else {
                outgoing.tick();
            }
        }
    }

    /** How many bytes per second each member may write, so that all joiners catch up. Called once for each tick. */
    public long writeLimit(long nowNanos) {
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
            // After a break, the writer would not wait for the joiner, and so would need the disk again.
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
