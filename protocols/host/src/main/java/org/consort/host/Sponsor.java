package org.consort.host;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.network.NetworkPath;
import org.consort.host.peers.Peer;
import org.consort.host.peers.RejoinBackoff;
import org.consort.host.transfer.Credit;
import org.consort.host.wire.FrameKind;
import org.consort.host.wire.JoinRequest;
import org.consort.host.wire.JoinResponse;
import org.consort.host.wire.JoinResponse.Verdict;
import org.consort.host.wire.ModuleVersion;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.ProtocolFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets joiners in: answers their requests, sends them the state, and has the protocol admit them. Group's thread. */
final class Sponsor {

    private static final long FAILURE_NANOS = 5_000_000_000L;
    private static final Logger LOG = LoggerFactory.getLogger(Sponsor.class);
    private static final int TRANSFER_LIMIT = 4;
    private static final int UNANSWERED_LIMIT = 64;
    private static final long BEHIND_BYTES = 1L << 26;
    private static final int BREAKS_LIMIT = 64;
    private static final long LONGEST_BACKOFF_FACTOR = 30;

    private final LocalMember local;
    private final RejoinBackoff backoff;
    private final long leaseNanos;
    private final Map<MemberId, StateSender> transfers = new LinkedHashMap<>();
    private String failure = "";
    /** When the next joiner may try it again. */
    private long failureEndNanos;

    private final Map<MemberId, JoinRequest> unanswered = new HashMap<>();

    /** How often joiners have fallen too far behind, by name. */
    private final Map<String, Integer> breaks = new HashMap<>();

    Sponsor(LocalMember local) {
        this.local = local;
        HostSettings.Timing timing = local.host.settings().timing();
        this.backoff = new RejoinBackoff(timing.backoffNanos(), LONGEST_BACKOFF_FACTOR * timing.backoffNanos());
        this.leaseNanos = 3 * timing.suspicionNanos();
    }

    /** Members that were removed from the view without having asked to leave. */
    void fell(List<String> names, long nowNanos) {
        for (String name : names) {
            backoff.fell(name, nowNanos);
        }
    }

    /** The link to a node is up. The node may have sent its request before that. */
    void linked(MemberId to, long nowNanos) {
        JoinRequest request = unanswered.remove(to);
        if (request != null) {
            asked(to, local.peers.pathTo(to), request, nowNanos);
        }
    }

    /** A node asks to join. */
    void asked(MemberId from, NetworkPath path, JoinRequest request, long nowNanos) {
        if (!request.joiner().id().equals(from)) {
            throw new org.consort.spi.MalformedException(
                    from + " asks for " + request.joiner().id());
        }
        local.peers.lease(from, path, request.address(), nowNanos + leaseNanos);
        local.remainingCopies.asked(request, nowNanos);
        JoinResponse response = isElsewhere(request, path) ? elsewhere() : response(request, nowNanos);
        boolean sent = local.sender.send(from, FrameKind.JOIN_RESPONSE, response.write(new ByteWriter()), nowNanos);
        if (!sent && unanswered.size() < UNANSWERED_LIMIT) {
            unanswered.put(from, request);
        }
        if (sent && response.verdict() == Verdict.ACCEPTED) {
            accept(request, nowNanos);
        } else if (response.verdict() == Verdict.REFUSED) {
            LOG.info("group={} joiner={} refused=\"{}\"", local.name(), from, response.why());
        }
    }

    private boolean isElsewhere(JoinRequest request, NetworkPath path) {
        // A node with the log of another group would move there in vain, return to where its log says, and begin again.
        return local.phase() == LocalMember.Phase.MEMBER
                && clash(request).isEmpty()
                && (path != local.paths.main() || !request.joiner().addresses().containsKey(path.transport));
    }

    private JoinResponse elsewhere() {
        return say(Verdict.ELSEWHERE, "the group runs on transport '" + local.paths.main().transport + "'");
    }

    private JoinResponse response(JoinRequest request, long nowNanos) {
        if (local.recovery.isReading() || local.recovery.hasLog()) {
            String why = "this node has the group's log and recovers the group: "
                    + local.host.group().stateDetail();
            return new JoinResponse(Verdict.WAIT, why, "", local.joiner.met(request.joiner()));
        }
        if (local.crashReports.isReading()) {
            return say(Verdict.WAIT, "this node reads with whom it was in the group");
        }
        if (local.phase() != LocalMember.Phase.MEMBER) {
            return new JoinResponse(
                    local.joiner.founds() ? Verdict.FOUNDS : Verdict.NOT_IN,
                    local.host.group().stateDetail(),
                    "",
                    local.joiner.met(request.joiner()),
                    local.joiner.offers(),
                    List.copyOf(local.host.group().mayHaveState()));
        }
        MemberId id = request.joiner().id();
        View view = local.view();
        if (view.contains(id) && local.recovery.isServing()) {
            return say(
                    Verdict.WAIT,
                    "the group was recovered, and continues with this node in it as soon as it has seen that");
        }
        if (view.contains(id)) {
            return renew("this incarnation was admitted already and missed it", id);
        }
        Optional<String> clash = clash(request, view);
        if (clash.isPresent()) {
            return say(Verdict.REFUSED, clash.get());
        }
        Optional<MemberId> earlier = view.member(id.name()).map(Member::id);
        if (earlier.isPresent() && !id.succeeds(earlier.get())) {
            return renew("the group knows a later incarnation of this node, whose clock was set back", earlier.get());
        }
        if (earlier.isPresent()) {
            return say(Verdict.WAIT, "the group has yet to remove an earlier incarnation of '" + id.name() + "'");
        }
        return answerLater(id, nowNanos);
    }

    /** The answer to a node that may join, but perhaps not now. */
    private JoinResponse answerLater(MemberId id, long nowNanos) {
        long wait = backoff.waitNanos(id.name(), nowNanos);
        if (wait > 0) {
            return say(
                    Verdict.WAIT,
                    // In whole seconds, since the joiner logs each change of the reason.
                    "'" + id.name() + "' joined and left too often; it may join again in " + (wait / 1_000_000_000 + 1)
                            + " s");
        }
        if (local.ejection.isUnderWay()) {
            return say(Verdict.WAIT, local.self + " is leaving, " + local.ejection.why());
        }
        if (!local.membership.stalled().isEmpty()) {
            return say(
                    Verdict.WAIT,
                    "the group can't continue now: " + local.host.group().stateDetail());
        }
        if (local.epochs.isEnding()) {
            // Between the entry that decided the change and the next epoch, the current state belongs to neither epoch.
            return say(Verdict.WAIT, "the group's stack changes at this moment");
        }
        if (local.modelUpdates.why().isPresent()) {
            return say(Verdict.WAIT, local.modelUpdates.why().get());
        }
        if (!failure.isEmpty() && nowNanos < failureEndNanos) {
            return say(Verdict.WAIT, failure);
        }
        if (!transfers.containsKey(id) && transfers.size() >= TRANSFER_LIMIT) {
            return say(Verdict.WAIT, local.self + " serves " + TRANSFER_LIMIT + " joiners already");
        }
        // They may still have the group's state. The joiner has to know them if all others end.
        List<String> missing = local.missing.names().stream()
                .filter(name -> !name.equals(id.name()))
                .toList();
        return new JoinResponse(
                Verdict.ACCEPTED, "", local.paths.main().transport, local.memberAddresses(), 0, missing);
    }

    /** What would have to be changed before this joiner can join. */
    private Optional<String> clash(JoinRequest request, View view) {
        Optional<String> lacking = clash(request).or(() -> lacking(request));
        if (lacking.isPresent()) {
            return lacking;
        }
        MemberId id = request.joiner().id();
        boolean alive = view.member(id.name()).filter(m -> isAlive(m, request)).isPresent();
        if (alive) {
            Member holder = view.member(id.name()).orElseThrow();
            return Optional.of("a member named '" + id.name() + "' is alive at " + holder.addresses()
                    + ": give each node a name of its own");
        }
        return refusedByProtocol(request.joiner(), view);
    }

    private Optional<String> clash(JoinRequest request) {
        return RecoveryNotes.clash(request.line(), local.view().line(), "log-" + local.name());
    }

    /** What the joiner needs, but does not have, or has only in a version that the group does not understand. */
    private Optional<String> lacking(JoinRequest request) {
        ProtocolFactory protocol = local.membership.stack().factory();
        Optional<ModuleVersion> joiners = ModuleVersion.find(protocol.type(), request.protocols());
        if (joiners.isEmpty()) {
            return Optional.of("the group runs on protocol '" + protocol.type() + "'; the joiner has "
                    + request.protocols() + ": install it there");
        }
        Optional<String> clash = joiners.get().clash("the joiner's protocol", protocol.wire());
        if (clash.isPresent()) {
            return clash;
        }
        List<String> names = request.abstractions().stream()
                .map(text -> ModuleVersion.parse(text).name())
                .toList();
        if (!names.equals(local.modelNames())) {
            return Optional.of("the group carries the models " + local.modelNames() + "; the joiner has " + names
                    + ": all members must carry the same");
        }
        return local.modelVersions().stream()
                .map(ModuleVersion::parse)
                .flatMap(own -> ModuleVersion.find(own.name(), request.abstractions()).stream()
                        .flatMap(its -> its.clash("the joiner's model", own.wire()).stream()))
                .findFirst();
    }

    private boolean isAlive(Member holder, JoinRequest request) {
        if (holder.id().equals(local.self)) {
            return true;
        }
        Peer peer = local.peers.find(holder.id());
        boolean sameAddress = holder.addresses().equals(request.joiner().addresses());
        return peer != null && peer.isAlive() && !sameAddress;
    }

    private Optional<String> refusedByProtocol(Member joiner, View view) {
        List<Member> members = new ArrayList<>(view.members());
        members.removeIf(member -> member.name().equals(joiner.name()));
        members.add(joiner);
        View next = new View(
                view.line(),
                view.number() + 1,
                local.applier.lastIndex() + 1,
                view.policy(),
                view.quorumOf(),
                view.nextOrdinal() + 1,
                members);
        try {
            local.membership.stack().factory().validate(local.membership.stack().settings(), next);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("the protocol can't run with one member more: " + e.getMessage());
        }
    }

    private JoinResponse renew(String why, MemberId latest) {
        JoinResponse response = say(Verdict.RENEW, why);
        return new JoinResponse(
                response.verdict(), why, response.transport(), response.addresses(), latest.incarnation(), List.of());
    }

    private JoinResponse say(Verdict verdict, String why) {
        String transport = local.phase() == LocalMember.Phase.MEMBER ? local.paths.main().transport : "";
        long number = verdict == Verdict.WAIT ? local.remainingCopies.round() : 0;
        return new JoinResponse(verdict, why, transport, local.memberAddresses(), number, List.of());
    }

    private void accept(JoinRequest request, long nowNanos) {
        MemberId id = request.joiner().id();
        StateSender present = transfers.get(id);
        if (present != null && present.stream.confirmed() == 0 && !present.stream.isBroken()) {
            // It asked again before it had the first answer: the transfer need not start again.
            present.heardNanos = nowNanos;
            return;
        }
        end(id);
        // A joiner is least behind right after a snapshot. So a new snapshot is tried a few times before the joiner is
        // allowed to be further behind.
        long behind = BEHIND_BYTES << breaks.getOrDefault(id.name(), 0) / 4;
        StateSender sender = new StateSender(
                local, request.joiner(), local.host.environment().random(), behind, nowNanos);
        transfers.put(id, sender);
        LOG.info("group={} joiner={} transfer=begins index={}", local.name(), id, local.applier.lastIndex());
        local.host.counters().add(Count.TRANSFERS_SENT);
        sender.begin();
    }

    /** A joiner has processed part of its transfer. */
    void credit(MemberId from, ByteReader in, long nowNanos) {
        long transfer = in.getLong();
        Credit credit = new Credit(in.getLong(), in.getInt(), in.getLong());
        in.atEnd();
        StateSender sender = served(from, transfer, nowNanos);
        if (sender != null && sender.transfer == transfer) {
            sender.credit(credit, nowNanos);
            if (!sender.isRecorded && sender.hasSentState()) {
                sender.isRecorded = true;
                // If this member fails now, the joiner may be the only one that has the state.
                local.crashReports.remembers(sender.joiner);
            }
            if (sender.admitted && sender.stream.confirmed() == sender.stream.end()) {
                arrived(from);
            }
        }
    }

    /**
     * The transfer that a joiner refers to; null if there is none. Then the joiner is told so: it hears this member's heartbeats, and would
     * wait forever for a stream that has ended.
     */
    private @Nullable StateSender served(MemberId from, long transfer, long nowNanos) {
        StateSender sender = transfers.get(from);
        // It received part of this transfer, and has started again since, so it knows nothing of the transfer any more.
        boolean forgotten = transfer == StateReceiver.NO_TRANSFER && sender != null && sender.stream.confirmed() > 0;
        boolean another = transfer != StateReceiver.NO_TRANSFER && sender != null && sender.transfer != transfer;
        if (forgotten) {
            end(from);
        }
        if (sender == null || forgotten || another) {
            local.sender.send(from, FrameKind.ENDED, new ByteWriter().putLong(transfer), nowNanos);
            return null;
        }
        sender.heardNanos = nowNanos;
        return sender;
    }

    /** A joiner is ready. It is admitted only if it is not far behind here, since the group's progress depends on all members. */
    void ready(MemberId from, ByteReader in, long nowNanos) {
        long transfer = in.getLong();
        in.atEnd();
        StateSender sender = served(from, transfer, nowNanos);
        if (sender == null || sender.transfer != transfer) {
            return;
        }
        if (sender.hasCaughtUp(nowNanos)
                && !local.view().contains(from)
                && local.view().member(from.name()).isEmpty()) {
            if (refusedByProtocol(sender.joiner, local.view()).isPresent()) {
                // The group's stack has changed since it asked. It will ask again, and get the reason.
                local.sender.send(from, FrameKind.ENDED, new ByteWriter().putLong(transfer), nowNanos);
                local.crashReports.forget(from);
                end(from);
                return;
            }
            if (local.crashReports.remembers(sender.joiner)) {
                local.protocol().admit(sender.joiner, nowNanos);
            }
        }
    }

    /** A joiner is alive. */
    void heard(MemberId from, long nowNanos) {
        StateSender sender = transfers.get(from);
        if (sender != null) {
            sender.heardNanos = nowNanos;
        }
    }

    /** A joiner is a member now, and no longer needs its sponsor. */
    void arrived(MemberId joiner) {
        if (transfers.containsKey(joiner) && local.view().contains(joiner)) {
            LOG.info("group={} joiner={} transfer=done", local.name(), joiner);
            breaks.remove(joiner.name());
            end(joiner);
        }
    }

    /** A block was delivered here. */
    void delivered(Block block) {
        if (!transfers.isEmpty()) {
            transfers.values().forEach(sender -> sender.block(block));
        }
    }

    /** A view was installed here. */
    void installed(View view) {
        if (!transfers.isEmpty()) {
            ByteWriter bytes = new ByteWriter();
            org.consort.host.wire.ViewCodec.write(bytes, view);
            transfers.values().forEach(sender -> sender.view(view, bytes.toBytes()));
        }
    }

    /**
     * This member has written the group's state for a joiner, or could not do so.
     *
     * @param why it could not; empty if it could
     */
    void wroteState(String why) {
        failure = why.isEmpty() ? "" : local.self.name() + " can't give the group's state to joiners: " + why;
        failureEndNanos = local.now() + FAILURE_NANOS;
        local.membership.tellState();
    }

    /** Why nobody can join here; empty if that is possible. */
    String warning() {
        return failure;
    }

    /** Called after every burst. Sends what was delivered on to the joiners. */
    void burstEnd() {
        if (!transfers.isEmpty()) {
            transfers.values().forEach(sender -> sender.stream.pump());
        }
    }

    /** At every tick. */
    void tick(long nowNanos) {
        unanswered.keySet().removeIf(id -> local.peers.find(id) == null);
        for (StateSender sender : List.copyOf(transfers.values())) {
            MemberId id = sender.joiner.id();
            local.peers.lease(id, "", nowNanos + leaseNanos);
            Peer peer = local.peers.find(id);
            boolean gone = peer == null || peer.isGone() || nowNanos - sender.heardNanos > leaseNanos;
            if (gone
                    || sender.stream.isBroken()
                    || sender.admitted && !local.view().contains(id)) {
                LOG.info("group={} joiner={} transfer={}", local.name(), id, gone ? "given-up" : "broken");
                count(id, sender);
                if (!sender.admitted && !local.view().contains(id)) {
                    local.crashReports.forget(id);
                }
                end(id);
            } else {
                sender.tick();
            }
        }
    }

    private void count(MemberId id, StateSender sender) {
        if (breaks.size() > UNANSWERED_LIMIT) {
            breaks.clear();
        }
        if (sender.stream.isBroken()) {
            breaks.merge(id.name(), 1, (before, one) -> Math.min(BREAKS_LIMIT, before + one));
        }
    }

    int transfers() {
        return transfers.size();
    }

    private void end(MemberId id) {
        StateSender sender = transfers.remove(id);
        if (sender != null) {
            sender.stream.close();
        }
    }

    void close() {
        List.copyOf(transfers.keySet()).forEach(this::end);
    }
}
