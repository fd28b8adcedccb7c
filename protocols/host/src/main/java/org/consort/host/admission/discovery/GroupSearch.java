package org.consort.host.admission.discovery;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.host.admission.discovery.Seeds.Seed;
import org.consort.host.admission.discovery.Seeds.Status;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.base.wire.JoinResponse;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.peers.NetworkPaths;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.spi.transport.ChannelHandler;

/**
 * Looks for the group in rounds. In each round it dials every known address, and then names the nodes that answered one
 * after the other, so that they can be asked. {@link Seeds} keeps the answers. Group's thread.
 */
public final class GroupSearch {

    private static final int SLOWEST_FACTOR = 8;
    private static final int QUICK_ROUNDS = 40;
    private static final int PROBES_PER_DELAY = 5;

    private final Peers peers;
    private final NetworkPaths paths;
    private final Discovery discovery;
    private final Seeds seeds;
    private final long retryNanos;
    private final long timeoutNanos;
    private final long bootstrapDelayNanos;
    private Optional<Seed> asked = Optional.empty();
    private final Set<Seed> askedInRound = new HashSet<>();
    private long askedSinceNanos;
    private long askAgainNanos;
    private long nextRoundNanos;
    private long roundUntilNanos;
    private final Set<String> contactedBy = new HashSet<>();
    private long firstRoundNanos;
    private long nextProbeNanos = Long.MIN_VALUE;
    private long probedPeriod;
    private boolean isProbing;
    private Optional<MemberId> atFirstSeed = Optional.empty();
    private int rounds;
    private boolean inRound;
    /** Sponsors whose transfers made no progress. They are asked again only after a round without another sponsor. */
    private final Set<MemberId> stalledSponsors = new HashSet<>();

    /**
     * @param configured the setting {@code seeds}
     * @param learned addresses that earlier incarnations knew
     */
    public GroupSearch(
            MemberContext context,
            Peers peers,
            NetworkPaths paths,
            List<String> configured,
            Collection<String> learned) {

        this.peers = peers;
        this.paths = paths;
        this.retryNanos = context.settings().timing().joinRetryNanos();
        this.timeoutNanos = Math.max(4 * retryNanos, context.settings().timing().suspicionNanos() / 2);
        this.bootstrapDelayNanos = context.settings().timing().bootstrapDelayNanos();
        this.discovery = new Discovery(context, configured);
        this.seeds = new Seeds(
                paths::own,
                context.self().name(),
                context.settings().bootstrapQuorum(),
                context.settings().policy());
        if (!discovery.looksUp()) {
            lookUp();
        }
        learned.forEach(address -> seeds.learn(normalize(address)));
    }

    /** What is known about each address. */
    public Seeds seeds() {
        return seeds;
    }

    /** The configured seeds. */
    Discovery discovery() {
        return discovery;
    }

    /** An operator has changed the setting {@code seeds}. */
    public void changeSeeds(List<String> changed) {
        discovery.changeSeeds(changed);
        if (!discovery.looksUp()) {
            changed.forEach(address -> learn(normalize(address)));
            lookUp();
        }
    }

    // ---- rounds

    /** Begins a round if one is due, and gives up on addresses that have not answered in time. */
    public void tick(long nowNanos) {
        if (!inRound && nowNanos >= nextRoundNanos && discovery.isReady()) {
            beginRound(nowNanos);
        }
        if (inRound && nowNanos >= roundUntilNanos) {
            giveUpOnSilent();
        } else if (inRound && bootstrapDelayNanos > 0 && nowNanos >= nextProbeNanos && !seeds.roundOver()) {
            // A silent address makes a round last longer than a restarted first seed listens.
            nextProbeNanos = nowNanos + bootstrapDelayNanos / PROBES_PER_DELAY;
            firstSeed()
                    .map(first -> first.seenFrom(paths.main().transport))
                    .flatMap(first -> seeds.askAgain(first).or(() -> seeds.at(first)))
                    .filter(seed -> seed.status == Status.OPEN)
                    .ifPresent(this::greet);
        }
    }

    private void beginRound(long nowNanos) {
        inRound = true;
        if (rounds++ == 0) {
            firstRoundNanos = nowNanos;
        }
        nextProbeNanos = nowNanos + bootstrapDelayNanos / PROBES_PER_DELAY;
        roundUntilNanos = nowNanos + 2 * timeoutNanos;
        asked = Optional.empty();
        if (discovery.looksUp()) {
            lookUp();
        }
        askedInRound.clear();
        seeds.newRound(nowNanos);
        for (Seed seed : seeds.all()) {
            if (seed.status == Status.OPEN) {
                greet(seed);
            }
        }
    }

    private void greet(Seed seed) {
        TransportAddress address = addressOf(seed);
        if (!paths.greet(address)) {
            seed.update(Status.SILENT, "this node has no open transport '" + address.transport() + "'");
        }
    }

    private void giveUpOnSilent() {
        for (Seed seed : seeds.all()) {
            if (seed.status == Status.OPEN || seed.status == Status.FOUND) {
                seed.update(
                        Status.SILENT,
                        "no answer in time" + seed.id.map(id -> " from " + id).orElse(""));
            }
        }
    }

    public void greeted(NetworkPath path, String address, MemberId id, long nowNanos) {
        String seedAddress = path.address(address).seenFrom(paths.main().transport);
        seeds.at(seedAddress).ifPresent(seed -> {
            if (seed.status == Status.OPEN && stalledSponsors.contains(id)) {
                seed.update(Status.TURNED_AWAY, "the state transfer from " + id + " made no progress");
            } else if (seed.status == Status.OPEN) {
                seed.id = Optional.of(id);
                seed.update(Status.FOUND, id + " was found there");
                // A group admits joiners only on the network path that it runs on. A node that was reached there is not
                // asked over another path.
                boolean isAside = path != paths.main() && peers.isReachedOver(paths.main(), id);
                if (!isAside) {
                    peers.keepUntil(id, path, address, nowNanos + 2 * timeoutNanos);
                }
            }
        });
    }

    /** No node was reached at an address. */
    public void connectFailed(TransportAddress address, ChannelHandler.ConnectFailure refusal, String why) {
        seeds.refused(address.seenFrom(paths.main().transport), refusal, why);
    }

    /** The node that has to be asked now, for the first time or again; empty if there is none. */
    public Optional<Seed> nextToAsk(long nowNanos) {
        if (!inRound) {
            return Optional.empty();
        }
        if (asked.isPresent() && asked.get().status == Status.FOUND) {
            return due(asked.get(), nowNanos);
        }
        // A silent seed can get further turns. They come last, and don't extend the round.
        return seeds.all().stream()
                .filter(seed -> seed.status == Status.FOUND && isLinked(seed))
                .min(Comparator.comparing(askedInRound::contains))
                .flatMap(seed -> beginTurn(seed, nowNanos));
    }

    private Optional<Seed> beginTurn(Seed seed, long nowNanos) {
        if (askedInRound.add(seed)) {
            extendRound(nowNanos);
        }
        asked = Optional.of(seed);
        askedSinceNanos = nowNanos;
        askAgainNanos = nowNanos;
        return due(seed, nowNanos);
    }

    private Optional<Seed> due(Seed seed, long nowNanos) {
        if (nowNanos - askedSinceNanos >= timeoutNanos) {
            seed.update(Status.SILENT, seed.id.orElseThrow() + " was asked and did not answer");
        } else if (nowNanos >= askAgainNanos) {
            // The other side has to link back before it can answer, and the request or the response may be lost.
            // The interval doubles, because that node may only be busy with the requests of many others.
            askAgainNanos = nowNanos + Math.max(retryNanos / 4, Math.min(2 * retryNanos, nowNanos - askedSinceNanos));
            return Optional.of(seed);
        }
        return Optional.empty();
    }

    /** Leaves time for one more node after the current one, however many wait for their turn. */
    private void extendRound(long nowNanos) {
        roundUntilNanos = nowNanos + 2 * timeoutNanos;
        for (Seed seed : seeds.all()) {
            if (seed.status == Status.FOUND) {
                seed.id.map(peers::find).ifPresent(peer -> peers.keepUntil(peer.id, peer.path(), "", roundUntilNanos));
            }
        }
    }

    private boolean isLinked(Seed seed) {
        Peer peer = peers.find(seed.id.orElseThrow());
        return peer != null && peer.isOutboundUp();
    }

    /** The address at which a node was asked. Two addresses may lead to one node, over two transports. */
    public Optional<Seed> seedOf(MemberId id) {
        return asked.filter(one -> one.id.filter(id::equals).isPresent()).or(() -> seeds.of(id));
    }

    /** Ends the round if every address has answered or was given up. Returns true if it did. */
    public boolean endRound() {
        if (!inRound || !seeds.roundOver()) {
            return false;
        }
        inRound = false;
        stalledSponsors.clear();
        return true;
    }

    /** How many rounds have begun. */
    public int rounds() {
        return rounds;
    }

    /**
     * Delays the next round: briefly at first, when all nodes of a group start together; longer while nobody answers.
     */
    public void pause(long nowNanos) {
        long pause =
                rounds <= QUICK_ROUNDS ? retryNanos / 10 : retryNanos * Math.min(SLOWEST_FACTOR, rounds / QUICK_ROUNDS);
        nextRoundNanos = nowNanos + (bootstrapDelayNanos == 0 ? pause : Math.min(pause, bootstrapDelayNanos / 2));
    }

    /** The next round begins as soon as possible. */
    public void beginSoon(long nowNanos) {
        nextRoundNanos = Math.min(nextRoundNanos, nowNanos);
    }

    /** Abandons the round. The next one begins after {@code join.retry.ms}. */
    public void restart(long nowNanos) {
        inRound = false;
        nextRoundNanos = nowNanos + retryNanos;
    }

    /** The transfer from this node made no progress: the next round skips it. */
    public void skip(MemberId sponsor) {
        stalledSponsors.add(sponsor);
    }

    // ---- a first seed that has forgotten the members

    /**
     * At every tick of a member. Dials the first seed while no node is known there, so that a new process there does
     * not bootstrap a second group.
     */
    public void probeFirstSeed(long nowNanos) {
        if (bootstrapDelayNanos == 0 || seeds.isFirst()) {
            isProbing = false;
            return;
        }
        long period = Math.floorDiv(nowNanos, bootstrapDelayNanos / PROBES_PER_DELAY);
        long elapsed = period - probedPeriod;
        if (elapsed != 0) {
            probedPeriod = period;
            isProbing = atFirstSeed
                            .map(peers::find)
                            .filter(peer -> peer.skipsProbe(elapsed))
                            .isEmpty()
                    && firstSeed().filter(this::isElsewhere).map(paths::greet).orElse(false);
        }
    }

    /** The seeds are written for the transport on which this member joined, and the group may have moved since. */
    private boolean isElsewhere(TransportAddress address) {
        return !paths.own().contains(address.seenFrom(paths.main().transport));
    }

    /** Whether this member is dialling the first seed, for which it needs frequent ticks. */
    public boolean isProbing() {
        return isProbing;
    }

    /** This member has reached a node at an address. */
    public void probed(NetworkPath path, String address, MemberId id) {
        if (firstSeed().equals(Optional.of(path.address(address)))) {
            atFirstSeed = Optional.of(id);
        }
    }

    private Optional<TransportAddress> firstSeed() {
        return discovery.looksUp()
                ? Optional.empty()
                : discovery.addresses().stream().findFirst().map(paths::address);
    }

    /** A member has contacted this node, which may be unable to reach it in turn. */
    public void contacted(MemberId member) {
        if (bootstrapDelayNanos > 0 && !discovery.looksUp() && contactedBy.size() < Seeds.LIMIT) {
            contactedBy.add(member.name());
        }
    }

    /** Names of the members that have contacted this node. They count as former members. */
    public Set<String> contactedBy() {
        return contactedBy;
    }

    /** Whether members that this node does not know have had the time to contact it. */
    public boolean isContactWaitOver(long nowNanos) {
        return nowNanos - firstRoundNanos >= bootstrapDelayNanos;
    }

    // ---- addresses

    /** Adds the address of a node that may have the group's state, as this node or another one remembers. */
    public void addCandidate(String address) {
        seeds.addCandidate(normalize(address)).filter(made -> inRound).ifPresent(this::greet);
    }

    /** Adds an address where the group may be. */
    public void learn(String address) {
        seeds.learn(address).filter(made -> inRound).ifPresent(this::greet);
    }

    /** Adds the addresses that the response names. */
    public void learnFrom(JoinResponse response) {
        boolean isFromMember = !response.transport().isEmpty();
        if (!isFromMember && !discovery.looksUp()) {
            response.addresses().forEach(this::addCandidate);
        } else {
            response.addresses().forEach(address -> learn(normalize(address)));
        }
    }

    /**
     * Another node that is not in the group asks this one. It may bootstrap the group when it has the answer. So this
     * node has to ask it, too, before it bootstraps the group itself. Where seeds are looked up, nodes may know
     * different ones. So this node passes the addresses of those that have asked on to those that ask later.
     */
    public List<String> onJoinRequest(Member asking) {
        List<String> others = discovery.looksUp()
                ? addresses()
                : seeds.responsive().map(seed -> addressOf(seed).toString()).toList();
        for (TransportAddress address : TransportAddress.of(asking)) {
            String seedAddress = address.seenFrom(paths.main().transport);
            if (discovery.looksUp()) {
                learn(seedAddress);
            } else {
                addCandidate(address.toString());
            }
            seeds.askAgain(seedAddress).filter(seed -> inRound).ifPresent(this::greet);
        }
        return others;
    }

    /** Addresses where the group may be, for other nodes and later incarnations. */
    public List<String> addresses() {
        return seeds.shareable().map(seed -> addressOf(seed).toString()).toList();
    }

    /** Like {@link #addresses}, but includes the addresses of silent nodes. */
    public List<String> allAddresses() {
        return seeds.all().stream().map(seed -> addressOf(seed).toString()).toList();
    }

    private void lookUp() {
        List<String> addresses =
                discovery.addresses().stream().map(this::normalize).toList();
        seeds.configure(addresses, discovery.missing());
    }

    /** An address as it is written here: without the name of the transport if that is the main one. */
    private String normalize(String address) {
        return paths.address(address).seenFrom(paths.main().transport);
    }

    private TransportAddress addressOf(Seed seed) {
        return TransportAddress.parse(seed.address, paths.main().transport);
    }
}
