package org.consort.host.admission.discovery;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.admission.policy.RecoveryPolicy;
import org.consort.host.admission.policy.Unheard;
import org.consort.host.admission.policy.Unheard.Doubt;
import org.consort.host.base.wire.StateCopy;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;

/**
 * What a node that looks for its group knows about each address: who is there, or why nobody is. That is the input of
 * the {@link RecoveryPolicy}. Group's thread.
 */
public final class Seeds {

    static final int LIMIT = 256;

    /** What is known of an address in this round. */
    public enum Status {
        /** Not answered yet. */
        OPEN,
        /** A node that takes part in the group, or wants to; to be asked. */
        FOUND,
        /** A node that is not in the group either. */
        NOT_IN,
        /** Nothing listens there. */
        NOBODY,
        /** This node itself. */
        SELF,
        /** No answer: the group may be there. */
        SILENT,
        /** A member that has refused for now. */
        TURNED_AWAY
    }

    /** One address. */
    public static final class Seed {
        final String address;
        Status status = Status.OPEN;
        public Optional<MemberId> id = Optional.empty();
        String why = "";
        /** What an operator has to correct; empty if that is not known. */
        String remedy = "";
        /** Whether the node there has refused this one until an operator changes something. */
        boolean isRefusing;

        int missed;
        /** The beginning of the first round in a row without any answer. A denial is an answer. */
        long silentSinceNanos;
        /** Names of the nodes that may have the group's state, as the node there says. */
        public List<String> others = List.of();
        /** Whether this node has ever reached itself at this address, however the address is written. */
        boolean isThisNode;
        /** See {@link org.consort.host.base.wire.JoinRequest#round}. */
        public long round;
        /** What the node there has of the group's state. */
        public StateCopy copy = StateCopy.NONE;
        /** Whether silence at this address is ignored: a member of the last view was there, and may have moved. */
        boolean mayHaveMoved;

        Seed(String address) {
            this.address = address;
        }

        boolean isGone() {
            return missed >= ROUNDS_UNTIL_GONE;
        }

        public void update(Status now, String because) {
            missed = now == Status.SILENT || now == Status.NOBODY ? missed + 1 : 0;
            status = now;
            why = because;
            remedy = "";
            isRefusing = false;
        }

        /** The node there refuses this one until an operator changes something. */
        public void refuse(String because) {
            update(Status.TURNED_AWAY, because);
            isRefusing = true;
        }
    }

    private static final int ROUNDS_UNTIL_GONE = 5;

    /** Rounds alone are no measure: without a route to an address, five rounds take a fraction of a second. */
    private static final long SILENCE_UNTIL_GIVEN_UP_NANOS = 8_000_000_000L;

    private final Map<String, Seed> all = new LinkedHashMap<>();
    private final Supplier<List<String>> own;
    private final String self;
    private final int quorum;

    /**
     * Whether this node gives up nodes that stay silent. Under {@code last-survivor}, a member does that too. Where
     * seeds are looked up, such nodes may never return.
     */
    private final boolean givesUpSilentNodes;

    private List<String> configured = List.of();
    private long roundBeganNanos;

    /** Whether the last round may have missed the group. */
    private boolean hidden;
    /** Whether another node was told in this round that this one does not bootstrap the group. */
    private boolean declined;

    private Map<String, String> missing = Map.of();

    /**
     * @param own the addresses of this node
     * @param self this node's name
     * @param quorum where seeds are looked up: how many nodes must have met before one bootstraps the group; else 0
     * @param policy as configured at this node
     */
    Seeds(Supplier<List<String>> own, String self, int quorum, View.Policy policy) {
        this.own = own;
        this.self = self;
        this.givesUpSilentNodes = quorum > 0 && policy == View.Policy.LAST_SURVIVOR;
        this.quorum = quorum;
    }

    /** The addresses to ask by configuration, and the sources that gave none, with the reason. */
    void configure(List<String> addresses, Map<String, String> sourcesMissing) {
        configured = addresses;
        missing = sourcesMissing;
        addresses.forEach(this::learn);
    }

    /** Adds an address where the group may be, if it is new. */
    Optional<Seed> learn(String address) {
        if (address.isEmpty() || all.containsKey(address)) {
            return Optional.empty();
        }
        if (all.size() >= LIMIT) {
            all.values().stream()
                    .filter(seed -> seed.mayHaveMoved && seed.isGone())
                    .max(Comparator.comparingInt(seed -> seed.missed))
                    .ifPresent(gone -> all.remove(gone.address));
        }
        if (all.size() >= LIMIT) {
            return Optional.empty();
        }
        Seed made = new Seed(address);
        made.silentSinceNanos = roundBeganNanos;
        all.put(address, made);
        return Optional.of(made);
    }

    /** Adds an address where a member of the last view was, or a node that has asked this one. */
    Optional<Seed> addCandidate(String address) {
        Optional<Seed> made = learn(address);
        made.ifPresent(seed -> seed.mayHaveMoved = true);
        return made;
    }

    /** No node was reached at this address in this round, but now the node there has asked this one. */
    Optional<Seed> askAgain(String address) {
        return at(address)
                .filter(seed -> seed.status == Status.NOBODY || seed.status == Status.SILENT)
                .map(seed -> {
                    seed.status = Status.OPEN;
                    return seed;
                });
    }

    /** The addresses that were not silent when last asked. */
    Stream<Seed> responsive() {
        return all.values().stream().filter(seed -> seed.missed == 0);
    }

    Collection<Seed> all() {
        return all.values();
    }

    /**
     * The addresses to pass on to other nodes: those configured here, and those that were not silent when last asked.
     * If nodes passed on any others, they would never forget the address of a node that is gone.
     */
    Stream<Seed> shareable() {
        return all.values().stream().filter(seed -> seed.missed == 0 || configured.contains(seed.address));
    }

    Optional<Seed> at(String address) {
        return Optional.ofNullable(all.get(address));
    }

    Optional<Seed> of(MemberId id) {
        return all.values().stream()
                .filter(seed -> seed.id.isPresent() && seed.id.get().equals(id))
                .findFirst();
    }

    /** Starts a new round, in which every address is asked again. */
    void newRound(long nowNanos) {
        roundBeganNanos = nowNanos;
        declined = false;
        // Where seeds are looked up, addresses change: those of nodes that are gone must not block the bootstrapping of
        // the
        // group forever.
        all.values()
                .removeIf(seed ->
                        seed.isGone() && quorum > 0 && !seed.mayHaveMoved && !configured.contains(seed.address));
        List<String> here = own.get();
        all.values().forEach(seed -> {
            if (seed.status != Status.SILENT || !seed.remedy.isEmpty()) {
                seed.silentSinceNanos = nowNanos;
            }
            seed.status = here.contains(seed.address) ? Status.SELF : Status.OPEN;
            seed.id = Optional.empty();
            seed.others = List.of();
            seed.copy = StateCopy.NONE;
        });
    }

    /** No node was reached at an address. */
    void refused(String address, ConnectFailure refusal, String why) {
        // An earlier dial may fail after a later one has succeeded.
        at(address).filter(seed -> seed.id.isEmpty()).ifPresent(seed -> {
            switch (refusal) {
                case NOBODY -> seed.update(Status.NOBODY, "nobody there");
                case NO_SUCH_GROUP -> seed.update(Status.NOT_IN, "a node that is not in this group");
                case SELF -> {
                    seed.update(Status.SELF, "this node");
                    seed.isThisNode = true;
                }
                case SAME_NAME -> seed.refuse("a node with the same name as this node: give each node a unique name");
                case SILENT, OTHER_MEMBER, INCOMPATIBLE, DENIED, NO_ADDRESS -> {
                    seed.update(Status.SILENT, why);
                    seed.remedy = remedy(refusal);
                }
            }
        });
    }

    private static String remedy(ConnectFailure refusal) {
        return switch (refusal) {
            case NO_ADDRESS -> "correct the setting 'seeds': the group may be at a misspelled address";
            case DENIED -> "give both nodes the same 'security' setting and secrets, and check 'security.members'";
            case INCOMPATIBLE ->
                "use the port of a node's transport in 'seeds', not its HTTP port, and use the same Consort"
                        + " version and TLS settings on all nodes";
            default -> "";
        };
    }

    /** The first answer of this round that needs an operator, with its address; empty if there is none. */
    public Optional<String> misconfiguration() {
        return all.values().stream()
                .filter(seed -> seed.isRefusing || !seed.remedy.isEmpty())
                .findFirst()
                .map(seed -> seed.address + ": " + seed.why + (seed.remedy.isEmpty() ? "" : "; " + seed.remedy));
    }

    /** True if every address has answered, or will not in this round. */
    boolean roundOver() {
        return all.values().stream().noneMatch(seed -> seed.status == Status.OPEN || seed.status == Status.FOUND);
    }

    /**
     * The copies that were found in this round, by the name of the node, or by its address if the name is not known.
     */
    public Map<String, StateCopy> copies() {
        Map<String, StateCopy> copies = new HashMap<>();
        for (Seed seed : all.values()) {
            // A node that refuses this one may have the group, even if it has not said so.
            StateCopy copy =
                    seed.status == Status.TURNED_AWAY ? new StateCopy(StateCopy.Kind.LOG, true, 0, 0, 0) : seed.copy;
            String name = seed.id
                    .map(MemberId::name)
                    .filter(other -> !other.equals(self))
                    .orElse(seed.address);
            copies.merge(name, copy, BinaryOperator.maxBy(Comparator.comparing(StateCopy::kind)));
        }
        return copies;
    }

    /**
     * Called at the end of a round. Returns these nodes and those that other nodes remember, unless they have answered,
     * and adds to these doubts.
     */
    public Unheard unheard(Set<String> former, Set<Doubt> known) {
        Set<String> names = new TreeSet<>(former);
        all.values().forEach(seed -> names.addAll(seed.others));
        names.remove(self);
        others().forEach(names::remove);
        Set<Doubt> doubts = new TreeSet<>(known);
        boolean isSilent = !missing.isEmpty() || all.values().stream().anyMatch(this::mayHideGroup);
        if (givesUpSilentNodes && !isSilent) {
            names.clear();
        }
        hidden = isSilent || !names.isEmpty();
        if (isSilent || declined) {
            doubts.add(Doubt.SILENT_SEED);
        }
        if (others().size() + 1 < quorum) {
            doubts.add(Doubt.TOO_FEW_NODES);
        }
        return new Unheard(names, doubts);
    }

    private boolean mayHideGroup(Seed seed) {
        return seed.status == Status.SILENT && !(seed.isGone() && mayGiveUp(seed));
    }

    /** A listed seed with a remedy is never given up: a node runs there, perhaps with the group and another secret. */
    private boolean mayGiveUp(Seed seed) {
        if (givesUpSilentNodes && configured.contains(seed.address)) {
            return seed.remedy.isEmpty() && roundBeganNanos - seed.silentSinceNanos >= SILENCE_UNTIL_GIVEN_UP_NANOS;
        }
        return seed.mayHaveMoved || givesUpSilentNodes && seed.remedy.isEmpty();
    }

    /** Whether this node may bootstrap the group if it does not exist. */
    public boolean isFirst() {
        if (quorum > 0) {
            return others().stream().allMatch(name -> self.compareTo(name) < 0);
        }
        return configured.isEmpty()
                || own.get().contains(configured.get(0))
                || at(configured.get(0)).filter(seed -> seed.isThisNode).isPresent();
    }

    /**
     * Answers another node that asks whether this node would bootstrap the group. The other node relies on a "no" for a
     * while, so this node then needs another round.
     */
    public boolean mayBootstrap() {
        boolean first = quorum == 0 && isFirst();
        declined |= first && hidden;
        return first && !hidden;
    }

    /** Names of the nodes that are not in the group either. */
    public List<String> others() {
        return all.values().stream()
                .filter(seed -> seed.status == Status.NOT_IN)
                .flatMap(seed -> seed.id.stream())
                .map(MemberId::name)
                .distinct()
                .toList();
    }

    /**
     * Why the group was not found yet, for the operator: the answers, what to correct if that is known, and the given
     * reason.
     */
    public String explain(String why) {
        String answers = Stream.concat(
                        missing.entrySet().stream(),
                        all.values().stream()
                                .filter(seed -> seed.status != Status.SELF)
                                .map(seed -> Map.entry(seed.address, seed.why.isEmpty() ? "no answer yet" : seed.why)))
                .map(each -> each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining("; "));
        String count = quorum == 0 ? "" : (others().size() + 1) + " of " + quorum + " nodes have met; ";
        Optional<String> remedy = all.values().stream()
                .map(seed -> seed.remedy)
                .filter(text -> !text.isEmpty())
                .findFirst();
        return "no member found yet: " + (answers.isEmpty() ? "no other seed" : answers) + "; " + count
                + remedy.map(text -> text + "; ").orElse("") + why;
    }

    /**
     * Advice for a node that waits for silent seeds. It never names {@code bootstrap=always}: the other nodes may only
     * be slow to start, and an operator who followed that advice at each of them would bootstrap several groups.
     */
    public String lostStateAdvice() {
        return silentAddressAdvice()
                .orElse(
                        ". Start the missing nodes, or wait for them. Only if they never return, see 'Starting over with an empty group' in docs/operations/blocked-groups.md");
    }

    private Optional<String> silentAddressAdvice() {
        String silent = all.values().stream()
                .filter(seed -> quorum > 0 && seed.remedy.isEmpty() && mayHideGroup(seed))
                .map(seed -> seed.address)
                .collect(Collectors.joining(", "));
        if (silent.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(". This node waits for " + silent
                + (givesUpSilentNodes
                        ? " for a few more attempts"
                        : ". If no node runs there any more, remove the address from DNS or from the file of seeds;"
                                + " in Kubernetes, delete its pod with --force"));
    }

    /** Says which node bootstraps the group, if this one is not {@linkplain #isFirst the first}. */
    public String bootstrapNode() {
        if (quorum > 0) {
            return "the node whose name sorts first bootstraps the group, once every address has answered"
                    + silentAddressAdvice().orElse("");
        }
        String first = configured.get(0);
        return at(first).filter(seed -> seed.status == Status.NOT_IN).isPresent()
                ? "the first seed, " + first
                        + ", bootstraps the group once all of its seeds have answered, provided that it"
                        + " is first in its own list: give all nodes the same seeds in the same order"
                : "this node is not the first seed, so it does not bootstrap the group: start " + first
                        + ", or correct 'seeds' if no node should be at that address" + lostStateAdvice();
    }
}
