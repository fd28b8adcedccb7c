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
 * Searches for the group in rounds, on behalf of a node that wants to join. In each round it dials every known address,
 * and then selects the nodes that answered one after the other, so that the caller can send each a join request.
 * {@link Seeds} stores the answers. Runs on the group's thread.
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
    /**
     * The sponsors whose state transfers made no progress. They are asked again only after a round that has found no
     * other sponsor.
     */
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

    /** Returns the addresses that are searched, with the latest result for each. */
    public Seeds seeds() {
        return seeds;
    }

    /** Returns the component that resolves the configured seeds to addresses. */
    Discovery discovery() {
        return discovery;
    }

    /** Applies a new value of the setting {@code seeds}. */
    public void changeSeeds(List<String> changed) {
        discovery.changeSeeds(changed);
        if (!discovery.looksUp()) {
            changed.forEach(address -> learn(normalize(address)));
            lookUp();
        }
    }

    // ---- search rounds

    /** Begins a round if one is due, and gives up on addresses that have not answered in time. */
    public void tick(long nowNanos) {
        if (!inRound && nowNanos >= nextRoundNanos && discovery.isReady()) {
            beginRound(nowNanos);
        }
        if (inRound && nowNanos >= roundUntilNanos) {
            giveUpOnSilent();
        } else if (inRound && bootstrapDelayNanos > 0 && nowNanos >= nextProbeNanos && !seeds.roundOver()) {
            // Dials the first seed again during the round. A silent address can make a round last longer than a
            // restarted first seed waits before it bootstraps the group.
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
                // A group admits joiners only on the network path that it runs on. So a node that was already reached
                // on the main path is not also asked over another path.
                boolean isAside = path != paths.main() && peers.isReachedOver(paths.main(), id);
                if (!isAside) {
                    peers.keepUntil(id, path, address, nowNanos + 2 * timeoutNanos);
                }
            }
        });
    }

    /** Records that the connection attempt to an address has failed. */
    public void connectFailed(TransportAddress address, ChannelHandler.ConnectFailure refusal, String why) {
        seeds.refused(address.seenFrom(paths.main().transport), refusal, why);
    }

    /**
     * Returns the seed to which a join request has to be sent now, for the first time or as a retry, or empty if there
     * is none.
     */
    public Optional<Seed> nextToAsk(long nowNanos) {
        if (!inRound) {
            return Optional.empty();
        }
        if (asked.isPresent() && asked.get().status == Status.FOUND) {
            return due(asked.get(), nowNanos);
        }
        // A seed that did not answer can be asked again in the same round. Such repeated turns come last, and don't
        // extend the round.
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
            // Repeats the request, because the other node has to open a link back before it can answer, and the request
            // or the response may be lost. The interval doubles, because that node may merely be busy with the requests
            // of many other joiners.
            askAgainNanos = nowNanos + Math.max(retryNanos / 4, Math.min(2 * retryNanos, nowNanos - askedSinceNanos));
            return Optional.of(seed);
        }
        return Optional.empty();
    }

    /**
     * Extends the round's deadline so that there is time to ask the current node and one more, regardless of how many
     * nodes are waiting for their turn.
     */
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

    /**
     * Returns the seed at which the given node was asked. The seed that is currently being asked is preferred, because
     * two addresses on different transports may lead to the same node.
     */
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

    /** Returns how many rounds of the search for the group have begun. */
    public int rounds() {
        return rounds;
    }

    /**
     * Schedules the next round after a pause. The pause is short at first, because all nodes of a group may be starting
     * together, and grows while the group is not found.
     */
    public void pause(long nowNanos) {
        long pause =
                rounds <= QUICK_ROUNDS ? retryNanos / 10 : retryNanos * Math.min(SLOWEST_FACTOR, rounds / QUICK_ROUNDS);
        nextRoundNanos = nowNanos + (bootstrapDelayNanos == 0 ? pause : Math.min(pause, bootstrapDelayNanos / 2));
    }

    /** Makes the next round of the search begin as soon as possible. */
    public void beginSoon(long nowNanos) {
        nextRoundNanos = Math.min(nextRoundNanos, nowNanos);
    }

    /** Abandons the round. The next one begins after {@code join.retry.ms}. */
    public void restart(long nowNanos) {
        inRound = false;
        nextRoundNanos = nowNanos + retryNanos;
    }

    /** Skips the given sponsor in the next round, because its state transfer made no progress. */
    public void skip(MemberId sponsor) {
        stalledSponsors.add(sponsor);
    }

    // ---- keeping a first seed that has forgotten the members from bootstrapping a second group

    /**
     * Dials the first seed periodically while no node is known at its address, so that a new process there learns of
     * the group and does not bootstrap a second one. Called at every tick while this node is a member.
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

    /**
     * Returns true if the address is not one of this node's own. All of its addresses are compared, because the seeds
     * refer to the transport on which this member joined, and the group may have changed its transport since.
     */
    private boolean isElsewhere(TransportAddress address) {
        return !paths.own().contains(address.seenFrom(paths.main().transport));
    }

    /** Returns true while this member is dialling the first seed, which requires frequent ticks. */
    public boolean isProbing() {
        return isProbing;
    }

    /** Records which node this member has reached at an address, if that address is the first seed. */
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

    /**
     * Records that a member has contacted this node. The group therefore exists, even if this node can't reach that
     * member.
     */
    public void contacted(MemberId member) {
        if (bootstrapDelayNanos > 0 && !discovery.looksUp() && contactedBy.size() < Seeds.LIMIT) {
            contactedBy.add(member.name());
        }
    }

    /**
     * Returns the names of the members that have contacted this node. Like former members, they have to answer before
     * this node may bootstrap the group.
     */
    public Set<String> contactedBy() {
        return contactedBy;
    }

    /**
     * Returns true if the bootstrap delay has passed, so that members which this node does not know have had enough
     * time to contact it.
     */
    public boolean isContactWaitOver(long nowNanos) {
        return nowNanos - firstRoundNanos >= bootstrapDelayNanos;
    }

    // ---- addresses

    /**
     * Adds the address of a node that may have the group's state, according to the records of this node or another
     * node.
     */
    public void addCandidate(String address) {
        seeds.addCandidate(normalize(address)).filter(made -> inRound).ifPresent(this::greet);
    }

    /** Adds an address where the group may be. */
    public void learn(String address) {
        seeds.learn(address).filter(made -> inRound).ifPresent(this::greet);
    }

    /** Adds the addresses that a join response lists to the search. */
    public void learnFrom(JoinResponse response) {
        boolean isFromMember = !response.transport().isEmpty();
        if (!isFromMember && !discovery.looksUp()) {
            response.addresses().forEach(this::addCandidate);
        } else {
            response.addresses().forEach(address -> learn(normalize(address)));
        }
    }

    /**
     * Handles a join request from another node while neither node is in the group, and returns the addresses to put
     * into the response. The requester may bootstrap the group once it has the response, so this node has to ask the
     * requester too before it bootstraps the group itself. If seeds are looked up, nodes may know different addresses,
     * so this node passes the addresses of earlier requesters on to later ones.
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

    /**
     * Returns the addresses where the group may be, to pass on to other nodes and to later incarnations of this node.
     */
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

    /**
     * Returns an address in the form that is used as a key in this class: without the name of its transport if that is
     * the main transport.
     */
    private String normalize(String address) {
        return paths.address(address).seenFrom(paths.main().transport);
    }

    private TransportAddress addressOf(Seed seed) {
        return TransportAddress.parse(seed.address, paths.main().transport);
    }
}
