package org.consort.host;

import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.consort.Force;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.StackChangeResult;
import org.consort.host.Seeds.Seed;
import org.consort.host.Seeds.Status;
import org.consort.host.models.StateMachines;
import org.consort.host.network.NetworkPath;
import org.consort.host.network.TransportAddress;
import org.consort.host.peers.Peer;
import org.consort.host.wire.FrameKind;
import org.consort.host.wire.JoinRequest;
import org.consort.host.wire.JoinResponse;
import org.consort.spi.ByteWriter;
import org.consort.spi.transport.ChannelHandler.Refusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the group. It asks every address in rounds, one node after the other, until it is stopped, and explains why the group was not found
 * yet. It founds the group if that is allowed. Once a member has accepted this node, {@link StateReceiver} takes over. Group's thread.
 */
final class Joiner {

    private static final Logger LOG = LoggerFactory.getLogger(Joiner.class);
    private static final int SLOWEST_FACTOR = 8;
    private static final int LEVEL_PAUSE_FACTOR = 25;
    private static final int QUICK_ROUNDS = 40;

    final Discovery discovery;
    private final LocalMember local;
    private final Seeds seeds;
    private final long retryNanos;
    private final long timeoutNanos;
    private final Member introduction;
    private @Nullable StateReceiver receiver;
    private Optional<Seed> asked = Optional.empty();
    private long askedUntilNanos;
    private long askAgainNanos;
    private long nextRoundNanos;
    private long roundUntilNanos;
    private int rounds;
    private Optional<String> denied = Optional.empty();
    private int stalls;
    /** Sponsors whose transfers made no progress. They are asked again only after a round without another sponsor. */
    private final Set<MemberId> stalledSponsors = new HashSet<>();

    private boolean inRound;
    private boolean restoring;
    private Optional<ForceRequest> forced = Optional.empty();

    /**
     * An operator wants this node to continue with the state that it has retained.
     *
     * @param round after which it is decided, so that each node in reach has been asked since
     */
    private record ForceRequest(
            String protocol, Force how, int round, CompletableFuture<Outcome<StackChangeResult>> outcome) {}

    Joiner(LocalMember local, Collection<String> learned) {
        this.local = local;
        this.retryNanos = local.host.settings().timing().joinRetryNanos();
        this.timeoutNanos =
                Math.max(4 * retryNanos, local.host.settings().timing().suspicionNanos() / 2);
        NetworkPath main = local.paths.main();
        this.discovery = new Discovery(local);
        this.seeds = new Seeds(
                local.paths::own, local.self.name(), local.host.settings().foundQuorum());
        if (!discovery.looksUp()) {
            lookUp();
        }
        learned.forEach(address -> seeds.learn(known(address)));
        Map<String, String> addresses = Map.of(main.transport, main.address);
        this.introduction = new Member(0, local.self, addresses, local.host.properties());
    }

    private void lookUp() {
        List<String> addresses = discovery.addresses().stream().map(this::known).toList();
        seeds.configure(addresses, discovery.missing());
    }

    /** An address as it is written here: without the name of the transport if that is the main one. */
    private String known(String address) {
        return local.paths.address(address).seenFrom(local.paths.main().transport);
    }

    private TransportAddress addressOf(Seed seed) {
        return TransportAddress.parse(seed.address, local.paths.main().transport);
    }

    /** This node's description of itself for other nodes. */
    Member introduction() {
        return introduction;
    }

    /** The transfer of the group's state to this node, if a sponsor was found. */
    Optional<StateReceiver> receiver() {
        return Optional.ofNullable(receiver);
    }

    void greeted(NetworkPath path, String address, MemberId id, long nowNanos) {
        String seedAddress = path.address(address).seenFrom(local.paths.main().transport);
        seeds.at(seedAddress).ifPresent(seed -> {
            if (seed.status == Status.OPEN && stalledSponsors.contains(id)) {
                seed.stands(Status.TURNED_AWAY, "the state transfer from " + id + " made no progress");
            } else if (seed.status == Status.OPEN) {
                seed.id = Optional.of(id);
                seed.stands(Status.FOUND, id + " was found there");
                // A group admits joiners only on the network path that it runs on. A node that was met there is not
                // asked over another path.
                boolean isAside = path != local.paths.main() && local.peers.isReachedOver(local.paths.main(), id);
                if (!isAside) {
                    local.peers.lease(id, path, address, nowNanos + 2 * timeoutNanos);
                }
            }
        });
        askNext(nowNanos);
    }

    void refused(TransportAddress address, Refusal refusal, String why, long nowNanos) {
        seeds.refused(address.seenFrom(local.paths.main().transport), refusal, why);
        if (refusal == Refusal.DENIED && address.transport().equals(local.paths.main().transport)) {
            denied = Optional.of(why);
        }
        endRound(nowNanos);
    }

    /**
     * Nobody was met on this network path, and a node denied this one: the next incarnation tries the next security level that this node
     * has the keys for. Each level gets its turn only now and then, since the keys may be wrong.
     */
    private void tryOtherLevel() {
        Optional<String> next = local.host.security().nextAfter(local.paths.main().transport);
        if (denied.isPresent()
                && next.isPresent()
                && !local.recovery.hasLog()
                && local.host.group().notes.mayTry(next.get(), local.now(), LEVEL_PAUSE_FACTOR * retryNanos)) {
            local.redirect.to(next.get(), "another node denies this one: " + denied.get());
        }
        denied = Optional.empty();
    }

    /** At every tick, and when a link comes up. */
    void tick(long nowNanos) {
        if (local.recovery.isReading() || local.crashReports.isReading()) {
            return;
        }
        StateReceiver coming = receiver;
        if (coming != null) {
            coming.tick(nowNanos);
        }
        if (coming != null || restoring) {
            return;
        }
        if (!inRound && nowNanos >= nextRoundNanos && discovery.isReady()) {
            beginRound(nowNanos);
        }
        if (inRound && nowNanos >= roundUntilNanos) {
            giveUpOnSilent();
        }
        askNext(nowNanos);
        endRound(nowNanos);
    }

    private void beginRound(long nowNanos) {
        inRound = true;
        rounds++;
        roundUntilNanos = nowNanos + 2 * timeoutNanos;
        asked = Optional.empty();
        if (discovery.looksUp()) {
            lookUp();
        }
        seeds.newRound();
        for (Seed seed : seeds.all()) {
            if (seed.status == Status.OPEN) {
                greet(seed);
            }
        }
    }

    private void greet(Seed seed) {
        TransportAddress address = addressOf(seed);
        if (!local.paths.greet(address)) {
            seed.stands(Status.SILENT, "this node has no open transport '" + address.transport() + "'");
        }
    }

    private void giveUpOnSilent() {
        for (Seed seed : seeds.all()) {
            if (seed.status == Status.OPEN || seed.status == Status.FOUND) {
                seed.stands(
                        Status.SILENT,
                        "no answer in time" + seed.id.map(id -> " from " + id).orElse(""));
            }
        }
    }

    private void askNext(long nowNanos) {
        if (receiver != null || !inRound) {
            return;
        }
        if (asked.isPresent() && asked.get().status == Status.FOUND) {
            askAgain(asked.get(), nowNanos);
            return;
        }
        for (Seed seed : seeds.all()) {
            if (seed.status == Status.FOUND && isLinked(seed)) {
                asked = Optional.of(seed);
                askedUntilNanos = nowNanos + timeoutNanos;
                askAgainNanos = nowNanos;
                askAgain(seed, nowNanos);
                return;
            }
        }
    }

    private void askAgain(Seed seed, long nowNanos) {
        if (nowNanos >= askedUntilNanos) {
            seed.stands(Status.SILENT, seed.id.orElseThrow() + " was asked and did not answer");
        } else if (nowNanos >= askAgainNanos) {
            // The other side has to link back before it can answer, and the request or the response may be lost.
            askAgainNanos = nowNanos + retryNanos / 4;
            JoinRequest request = new JoinRequest(
                    introduction,
                    local.peers.pathTo(seed.id.orElseThrow()).address,
                    local.protocolVersions(),
                    local.modelVersions(),
                    local.recovery.line(),
                    List.copyOf(remembered()),
                    seed.round,
                    offers());
            local.sender.send(seed.id.orElseThrow(), FrameKind.JOIN_REQUEST, request.write(new ByteWriter()), nowNanos);
        }
    }

    private Set<String> remembered() {
        Set<String> names = new TreeSet<>(local.host.group().notes.remembered());
        names.addAll(local.host.group().retained.others());
        return names;
    }

    private boolean isLinked(Seed seed) {
        Peer peer = local.peers.find(seed.id.orElseThrow());
        return peer != null && peer.outUp;
    }

    /** A node answered. */
    void answered(MemberId from, JoinResponse response, long nowNanos) {
        // Two seeds may lead to one node, over two transports.
        Optional<Seed> seed =
                asked.filter(one -> one.id.filter(from::equals).isPresent()).or(() -> seeds.of(from));
        if (receiver != null || restoring || seed.isEmpty()) {
            return;
        }
        follow(response);
        if (response.verdict() != JoinResponse.Verdict.REFUSED) {
            local.host.group().notes.refused("");
        }
        switch (response.verdict()) {
            case NOT_IN, FOUNDS -> {
                seed.get().stands(Status.NOT_IN, from + " is not in the group either");
                seed.get().others = response.others();
                seed.get().founds = response.verdict() == JoinResponse.Verdict.FOUNDS;
                seed.get().retained = response.number();
            }
            case WAIT -> {
                seed.get().stands(Status.TURNED_AWAY, "wait: " + response.why());
                seed.get().round = response.number();
            }
            case REFUSED -> {
                seed.get().stands(Status.TURNED_AWAY, "refused: " + response.why());
                local.host.group().notes.refused("the group refuses this node: " + response.why());
            }
            case RENEW -> {
                local.host.group().exceed(response.number());
                local.finish(LocalMember.End.RENEWED, response.why());
            }
            case ELSEWHERE -> elsewhere(seed.get(), response);
            case ACCEPTED -> accepted(from, response, nowNanos);
        }
        if (local.phase() == LocalMember.Phase.JOINING) {
            askNext(nowNanos);
            endRound(nowNanos);
        }
    }

    private void accepted(MemberId by, JoinResponse response, long nowNanos) {
        LOG.info("group={} member={} sponsor={}", local.name(), local.self, by);
        refuseForce(by + " is in the group, and lets this node in");
        if (!local.recovery.givesWay()) {
            local.missing.learn(response.others());
            receiver = new StateReceiver(local, this, by, nowNanos);
            local.explain(by + " lets this node in; waiting for the group's state");
        }
    }

    /** Looks at the addresses that it names, too. */
    private void follow(JoinResponse response) {
        boolean isFromMember = !response.transport().isEmpty();
        if (!isFromMember && !discovery.looksUp()) {
            response.addresses().forEach(this::seek);
        } else {
            response.addresses().forEach(address -> learn(known(address)));
        }
    }

    /**
     * Asks the group again over the transport that it runs on: with another incarnation of this node, if this one is on another transport.
     */
    private void elsewhere(Seed seed, JoinResponse response) {
        seed.stands(Status.TURNED_AWAY, response.why());
        if (response.transport().equals(local.paths.main().transport)) {
            return;
        }
        if (!local.redirect.isPossible(response.transport())) {
            seed.stands(
                    Status.TURNED_AWAY,
                    "refused: " + response.why() + ", which this node does not have: configure one of that name");
        } else {
            if (local.recovery.hasLog()) {
                local.host.group().notes.continuesOn(local.membership.epoch(), response.transport());
            }
            local.redirect.to(response.transport(), response.why());
        }
    }

    private void endRound(long nowNanos) {
        if (!inRound || receiver != null || !seeds.roundOver()) {
            return;
        }
        inRound = false;
        stalledSponsors.clear();
        if (forced.filter(request -> rounds >= request.round()).isPresent()) {
            force(forced.get());
            return;
        }
        HostSettings.Found found = local.host.settings().found();
        String loss = loss();
        long retained = offers();
        boolean mayFound = seeds.mayFound(found, local.host.group().mayHaveState(), retained);
        if (mayFound && !local.recovery.hasLog() && loss.isEmpty()) {
            if (retained > 0) {
                restore();
            } else if (local.hasUsedModels()) {
                local.finish(LocalMember.End.RENEWED, "the group whose state this node had begun to restore is gone");
            } else {
                local.membership.found(introduction());
            }
            return;
        }
        nextRoundNanos = nowNanos + pauseNanos();
        tryOtherLevel();
        if (!local.recovery.hasLog()) {
            local.explain(loss.isEmpty() ? seeds.explain(found) + adviceToForce() : loss);
        }
    }

    private String adviceToForce() {
        return offers() == 0 || seeds.betterThanRetained().isPresent()
                ? ""
                : ". This node has retained the group's state up to entry "
                        + local.host.group().retained.index()
                        + ". If nobody has newer state, continue with it: consort shell \"stack set " + local.name()
                        + " " + local.membership.published().protocol() + " --force\"";
    }

    /** No other node is in the group, and none has retained more of its state. */
    private void restore() {
        restoring = true;
        inRound = false;
        local.explain("restoring the state that this node had before it began to join again, to continue with it");
        local.renewModels();
        StateMachines models = local.applier.models();
        RetainedState retained = local.host.group().retained;
        local.host.executors().transfer().execute(() -> {
            try {
                GroupSnapshot.Head head = retained.restore(models);
                local.execute(() -> restored(head));
            } catch (OutOfMemoryError e) {
                GroupSnapshot.outgrows(local);
            } catch (IOException | RuntimeException | Error e) {
                local.execute(() -> {
                    retained.abandon();
                    local.finish(LocalMember.End.RENEWED, "the retained state can't be restored: " + e);
                });
            }
        });
    }

    private void restored(GroupSnapshot.Head head) {
        restoring = false;
        if (local.phase() != LocalMember.Phase.JOINING) {
            return;
        }
        Set<String> others = local.host.group().retained.others();
        String transport = head.stack().transport();
        if (!transport.equals(local.paths.main().transport) && local.redirect.isPossible(transport)) {
            nextRoundNanos = local.now() + pauseNanos();
            local.redirect.to(transport, "the retained state is of a group on transport '" + transport + "'");
            return;
        }
        Optional<String> refusal =
                forced.filter(request -> !request.protocol().equals(head.stack().protocol()))
                                .isPresent()
                        ? Optional.of("its group runs on protocol '"
                                + head.stack().protocol() + "': force that, and change it afterwards")
                        : local.membership.adopt(head).or(local.membership::elsewhere);
        if (refusal.isPresent()) {
            String why = "this node can't continue with the state that it has retained: " + refusal.get();
            local.explain(why);
            refuseForce(why);
            nextRoundNanos = local.now() + pauseNanos();
        } else {
            local.host.group().retained.discard();
            local.membership.continueAlone(forced.isPresent());
            forced.ifPresent(request -> local.forcedChange.settle(
                    request.outcome(),
                    new Outcome.Done<>(
                            Receipt.NONE,
                            new StackChangeResult(
                                    local.membership.epoch(),
                                    head.lastIndex(),
                                    local.view().line(),
                                    List.copyOf(others)))));
            forced = Optional.empty();
        }
    }

    /** The rank of the state with which this node would continue if nobody is in the group; 0 if it has none. */
    long offers() {
        return local.host.group().retained.rank();
    }

    /** An operator knows that nobody else has newer state. Returns false if this node has retained none. */
    boolean forceRetained(ProtocolStack wanted, Force how, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        if (offers() == 0 || receiver != null || restoring) {
            return false;
        }
        refuseForce("another one was requested since");
        forced = Optional.of(new ForceRequest(wanted.protocol(), how, rounds + 1, outcome));
        nextRoundNanos = Math.min(nextRoundNanos, local.now());
        return true;
    }

    /** All nodes in reach have been asked. */
    private void force(ForceRequest request) {
        Optional<String> better = seeds.betterThanRetained();
        if (better.isPresent() && request.how() != Force.EVEN_IF_ORDERING) {
            refuseForce(better.get());
            nextRoundNanos = local.now() + pauseNanos();
        } else if (offers() == 0) {
            refuseForce("this node has retained no state any more");
        } else {
            restore();
        }
    }

    private void refuseForce(String why) {
        forced.ifPresent(request ->
                local.forcedChange.settle(request.outcome(), new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, why)));
        forced = Optional.empty();
    }

    /** Whether another thread works on the models. */
    boolean isRestoring() {
        return restoring || receiver != null && receiver.isRestoring();
    }

    /** Why this node can't know who may have the group's state, and founds no group; empty if it can. */
    private String loss() {
        if (local.host.settings().found() == HostSettings.Found.ALWAYS) {
            return "";
        }
        if (local.host.group().notes.isForgetful()) {
            return "this node can't read in which view of the group it was last (CONSORT-H410), so it does not know who may have the group's state: it waits for"
                    + " members, and founds no group" + seeds.lastResort("no other node has the state");
        }
        if (!local.host.group().notes.isOnlySetAside()) {
            return "";
        }
        return "this node set its log aside when the group was forced to go on without it, and has had no other since: it waits for members that"
                + " have the group's log, and founds no other group. To give up what they may know, move "
                + local.storage.disk().where() + " away";
    }

    /** Whether this node founds the group if nobody has it. */
    boolean founds() {
        return local.host.settings().found() != HostSettings.Found.NEVER && loss().isEmpty() && seeds.founds();
    }

    /** Adds the address of a node that may have the group's state, as this node or another one remembers. */
    void seek(String address) {
        seeds.seek(known(address)).filter(made -> inRound).ifPresent(this::greet);
    }

    /** Adds an address where the group may be. */
    void learn(String address) {
        seeds.learn(address).filter(made -> inRound).ifPresent(this::greet);
    }

    /**
     * Another node that is not in the group asks this one. It may found the group when it has the answer. So this node has to ask it, too, before it founds
     * the group itself. Where seeds are looked up, nodes may know different ones. So this node passes the addresses of those that have asked on to those that
     * ask later.
     */
    List<String> met(Member asking) {
        List<String> others = discovery.looksUp()
                ? addresses()
                : seeds.sought().map(seed -> addressOf(seed).toString()).toList();
        for (TransportAddress address : LocalMember.addressesOf(asking)) {
            String seedAddress = address.seenFrom(local.paths.main().transport);
            if (discovery.looksUp()) {
                learn(seedAddress);
            } else {
                seek(address.toString());
            }
            seeds.askAgain(seedAddress).filter(seed -> inRound).ifPresent(this::greet);
        }
        return others;
    }

    /** Short at first, when all nodes of a group start together; longer while nobody answers. */
    private long pauseNanos() {
        return rounds <= QUICK_ROUNDS ? retryNanos / 10 : retryNanos * Math.min(SLOWEST_FACTOR, rounds / QUICK_ROUNDS);
    }

    /** The transfer from this sponsor makes no progress. The next round tries the other members. */
    void stalled(MemberId sponsor, boolean spent) {
        stalls++;
        stalledSponsors.add(sponsor);
        restart("the state transfer from " + sponsor + " made no progress", spent);
    }

    /** How many transfers were restarted because they made no progress. */
    int stalls() {
        return stalls;
    }

    /** Joining failed with this sponsor. The next round finds another one, or the same one again. */
    void restart(String why, boolean spent) {
        LOG.info("group={} member={} join=restarts why=\"{}\"", local.name(), local.self, why);
        StateReceiver coming = receiver;
        receiver = null;
        inRound = false;
        nextRoundNanos = local.now() + retryNanos;
        local.explain("joining begins again: " + why);
        if (coming != null) {
            coming.close();
            if (coming.hasState() && local.view().size() <= 2) {
                // Perhaps nobody else has it any more.
                local.host.group().retained.retain(local, local.view().line());
            }
        }
        if (spent || local.recovery.hasLog()) {
            local.finish(LocalMember.End.RENEWED, why);
        }
    }

    /** Addresses where the group may be, for other nodes and later incarnations. */
    List<String> addresses() {
        return seeds.vouchedFor().map(seed -> addressOf(seed).toString()).toList();
    }

    /** The same with those of nodes that were silent. */
    List<String> allAddresses() {
        return seeds.all().stream().map(seed -> addressOf(seed).toString()).toList();
    }

    void close() {
        refuseForce("the node begins to join anew; see its status, and force it again if that is still necessary");
        StateReceiver coming = receiver;
        receiver = null;
        if (coming != null) {
            coming.close();
        }
    }
}
