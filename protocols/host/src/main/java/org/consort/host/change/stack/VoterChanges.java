package org.consort.host.change.stack;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.VoterId;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Carries out an operator's request to change the voters of a durable group. It checks the request, and then resends it
 * to all members until the protocol has committed it. The request includes the expected current voters, so it is
 * idempotent. Runs on the group's thread.
 */
public final class VoterChanges {

    private static final int TIMEOUT_FACTOR = 5;
    private static final int VOTER_LIMIT = 255;

    /**
     * A pending request to change the voters.
     *
     * @param again restarts the request from the beginning; empty unless the group still makes joiners voters
     *     automatically
     */
    private record Request(
            Optional<Runnable> again,
            List<VoterId> expected,
            List<VoterId> wanted,
            long untilNanos,
            CompletableFuture<Outcome<List<VoterId>>> outcome) {}

    /** An operator's request that waits until this member knows the voters. */
    private record Deferred(Runnable request, long untilNanos) {}

    private final Queue<Deferred> deferred = new ArrayDeque<>();
    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final FrameSender sender;
    private @Nullable Request request;

    public VoterChanges(MemberContext context, GroupState state, Peers peers, FrameSender sender) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.sender = sender;
    }

    /**
     * Runs a request that depends on the voters. A joiner is active a moment before its leader tells it the voters, so
     * the request waits for that, with a timeout.
     */
    public void whenVotersAreKnown(Runnable request) {
        deferred.add(new Deferred(request, deadline()));
        runDeferred(context.now());
    }

    private void runDeferred(long nowNanos) {
        while (!deferred.isEmpty()
                && (!context.isServing()
                        || state.knowsVoters()
                        || nowNanos >= deferred.element().untilNanos())) {
            deferred.remove().request().run();
        }
    }

    private long deadline() {
        return context.now() + TIMEOUT_FACTOR * context.settings().timing().suspicionNanos();
    }

    /** See {@link org.consort.GroupAdmin#changeVoters}. */
    public void begin(Set<String> remove, Set<String> add, CompletableFuture<Outcome<List<VoterId>>> outcome) {
        List<VoterId> voters = state.voters().ids();
        if (!context.isServing() || !state.knowsVoters()) {
            settle(
                    outcome,
                    new Outcome.NotExecuted<>(
                            Outcome.Reason.NOT_A_MEMBER,
                            "this node has not joined the group yet: "
                                    + context.status().stateDetail()));
            return;
        }
        List<VoterId> added = new TreeSet<>(add)
                .stream()
                        .flatMap(name -> state.view().member(name).stream())
                        .map(VoterId::of)
                        .toList();
        List<VoterId> wanted = new ArrayList<>(voters);
        wanted.removeIf(voter -> remove.contains(voter.name()) && !added.contains(voter));
        added.stream().filter(voter -> !voters.contains(voter)).forEach(wanted::add);
        Optional<String> refusal = refusal()
                .or(() -> wrongName(remove, add, wanted))
                .or(() -> lostMajority(voters))
                .or(() -> lostMajority(wanted));
        if (refusal.isPresent()) {
            settle(outcome, new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, refusal.get()));
            return;
        }
        Optional<Runnable> again = state.voters().stage() == VoterSet.Stage.FIXED
                ? Optional.empty()
                : Optional.of(() -> begin(remove, add, outcome));
        request = new Request(again, voters, wanted, deadline(), outcome);
        advance(context.now());
    }

    private Optional<String> refusal() {
        if (!state.isDurable()) {
            return Optional.of(
                    "the group is in memory, where every member votes. Only a durable group has fixed voters");
        }
        if (!context.security().mayChange(context.self().name())) {
            return Optional.of(context.security().onlyOperators(context.self().name()));
        }
        return Optional.ofNullable(request)
                .map(other -> "this node is already changing the voters; wait for the outcome");
    }

    private Optional<String> wrongName(Set<String> remove, Set<String> add, List<VoterId> wanted) {
        List<String> voters = names(state.voters().ids());
        for (String name : new TreeSet<>(remove)) {
            if (!voters.contains(name) && !state.voters().awaited(state.view()).contains(name)) {
                return Optional.of("'" + name + "' is not a voter. The voters are " + String.join(", ", voters));
            }
        }
        for (String name : new TreeSet<>(add)) {
            if (state.view().member(name).isEmpty()) {
                return Optional.of("'" + name + "' is not a member. Start that node, and wait until it has joined");
            }
            if (names(wanted).indexOf(name) != names(wanted).lastIndexOf(name)) {
                return Optional.of(
                        "'" + name + "' is a voter with another disk. If that disk is lost, replace the voter");
            }
        }
        return Optional.empty();
    }

    private Optional<String> lostMajority(List<VoterId> voters) {
        if (voters.isEmpty() || voters.size() > VOTER_LIMIT) {
            return Optional.of("a group needs 1 to " + VOTER_LIMIT + " voters");
        }
        List<VoterId> missing =
                voters.stream().filter(voter -> !isReachable(voter)).toList();
        return 2 * missing.size() < voters.size()
                ? Optional.empty()
                : Optional.of("the voters " + String.join(", ", names(voters)) + " have no majority without "
                        + String.join(", ", names(missing)) + ". Start the missing voters first");
    }

    private boolean isReachable(VoterId voter) {
        Optional<MemberId> member = voter.memberOf(state.view()).map(Member::id);
        return member.equals(Optional.of(context.self()))
                || member.map(peers::find)
                        .filter(peer -> !peer.isGone() && !peer.isSuspected())
                        .isPresent();
    }

    private static List<String> names(Collection<VoterId> voters) {
        return voters.stream().map(VoterId::name).toList();
    }

    /** Called at every tick while this node is a member. */
    public void tick(long nowNanos) {
        advance(nowNanos);
        runDeferred(nowNanos);
    }

    /** Completes the pending request if it was committed or has timed out, and otherwise resends it. */
    private void advance(long nowNanos) {
        Request open = request;
        if (open == null) {
            return;
        }
        List<VoterId> voters = state.voters().ids();
        if (voters.equals(open.wanted()) && state.voters().stage() == VoterSet.Stage.FIXED) {
            request = null;
            settle(open.outcome(), new Outcome.Done<>(Receipt.NONE, voters));
        } else if (open.again().isPresent()
                && voters.size() > open.expected().size()
                && voters.containsAll(open.expected())) {
            // A joiner has automatically become a voter in the meantime. That is not a conflict between operators, so
            // the request is restarted.
            request = null;
            open.again().get().run();
        } else if (!voters.equals(open.expected()) || nowNanos >= open.untilNanos()) {
            request = null;
            settle(
                    open.outcome(),
                    new Outcome.Unknown<>(
                            "the change has not been committed; the voters are now " + String.join(", ", names(voters))
                                    + ". Check that the new voters' disks work, and that the leader accepts this node as an operator"));
        } else {
            ByteWriter body = write(write(new ByteWriter(), open.expected()), open.wanted());
            peers.members().forEach(peer -> sender.send(peer.id, FrameKind.VOTERS, body, nowNanos));
            state.durableProtocol().changeVoters(open.expected(), open.wanted(), nowNanos);
        }
    }

    /** Passes a request to change the voters, which another member has forwarded for its operator, to the protocol. */
    public void onRequest(Peer from, ByteReader in, long nowNanos) {
        List<VoterId> expected = read(in);
        List<VoterId> wanted = read(in);
        in.atEnd();
        if (state.isDurable() && from.isMember() && context.security().mayChange(from.id.name())) {
            state.durableProtocol().changeVoters(expected, wanted, nowNanos);
        }
    }

    private static ByteWriter write(ByteWriter out, List<VoterId> voters) {
        return out.putList(voters, (to, voter) -> to.putId(new MemberId(voter.name(), voter.disk())));
    }

    private static List<VoterId> read(ByteReader in) {
        List<VoterId> voters = in.getList(VOTER_LIMIT, ByteReader::getId).stream()
                .map(id -> new VoterId(id.name(), id.incarnation()))
                .toList();
        in.check(
                !voters.isEmpty() && Set.copyOf(names(voters)).size() == voters.size(),
                "no voters, or a duplicate voter");
        return voters;
    }

    private void settle(CompletableFuture<Outcome<List<VoterId>>> waiting, Outcome<List<VoterId>> outcome) {
        context.executors().callbacks().execute(() -> waiting.complete(outcome));
    }
}
