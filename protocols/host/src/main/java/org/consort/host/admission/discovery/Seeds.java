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
 * The table of addresses at which a node searches for its group. For each address, it records which node answered in
 * the current round, or why none did. These results are the input of the {@link RecoveryPolicy}. Runs on the group's
 * thread.
 */
public final class Seeds {

    static final int LIMIT = 256;

    /** The result of contacting an address in the current round of the search for the group. */
    public enum Status {
        /** The address has not answered yet. */
        OPEN,
        /**
         * A node that is in the group, or wants to join it, was reached at the address. It has yet to answer a join
         * request.
         */
        FOUND,
        /** The node at the address is not in the group either. */
        NOT_IN,
        /** No process listens at the address. */
        NOBODY,
        /** The address belongs to this node itself. */
        SELF,
        /** The address did not answer, so the group may be there. */
        SILENT,
        /** The node at the address has rejected the join request for now. */
        TURNED_AWAY
    }

    /** One address, and what is known about the node there. */
    public static final class Seed {
        final String address;
        Status status = Status.OPEN;
        public Optional<MemberId> id = Optional.empty();
        String why = "";
        /** Advice on what an operator has to correct, or empty if there is none. */
        String remedy = "";
        /** True if the node at this address rejects this node until an operator changes something. */
        boolean isRefusing;

        int missed;
        /**
         * The start of the first of the consecutive rounds in which this address did not answer. Denied access counts
         * as an answer.
         */
        long silentSinceNanos;
        /** The names of the nodes that may have the group's state, as reported by the node at this address. */
        public List<String> others = List.of();
        /** True if this node has ever reached itself at this address, regardless of how the address is spelled. */
        boolean isThisNode;
        /** See {@link org.consort.host.base.wire.JoinRequest#round}. */
        public long round;
        /** The copy of the group's state that the node at this address has reported. */
        public StateCopy copy = StateCopy.NONE;
        /**
         * True if lasting silence at this address is ignored, because the address is only where a member of the last
         * view used to be, and that member may have moved.
         */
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

        /** Records that the node at this address rejects this node until an operator changes something. */
        public void refuse(String because) {
            update(Status.TURNED_AWAY, because);
            isRefusing = true;
        }
    }

    private static final int ROUNDS_UNTIL_GONE = 5;

    /**
     * How long a configured seed must be silent before it may be given up. Counting rounds is not enough: without a
     * route to an address, five rounds take a fraction of a second.
     */
    private static final long SILENCE_UNTIL_GIVEN_UP_NANOS = 8_000_000_000L;

    private final Map<String, Seed> all = new LinkedHashMap<>();
    private final Supplier<List<String>> own;
    private final String self;
    private final int quorum;

    /**
     * True if this node stops waiting for nodes that stay silent. That is so if the policy is {@code last-survivor},
     * under which members do the same, and the seeds are looked up, so that silent nodes may never return.
     */
    private final boolean givesUpSilentNodes;

    private List<String> configured = List.of();
    private long roundBeganNanos;

    /**
     * True if the last round may have missed the group, because an address was silent or a former member has not
     * answered.
     */
    private boolean hidden;
    /** True if this node has answered another node in this round that it will not bootstrap the group. */
    private boolean declined;

    private Map<String, String> missing = Map.of();

    /**
     * @param own the addresses of this node
     * @param self this node's name
     * @param quorum if seeds are looked up, how many nodes must have found each other before one bootstraps the group;
     *     otherwise 0
     * @param policy the policy that is configured at this node
     */
    Seeds(Supplier<List<String>> own, String self, int quorum, View.Policy policy) {
        this.own = own;
        this.self = self;
        this.givesUpSilentNodes = quorum > 0 && policy == View.Policy.LAST_SURVIVOR;
        this.quorum = quorum;
    }

    /**
     * Sets the addresses that the configured seeds resolve to, and the sources whose lookup failed, each with the
     * reason.
     */
    void configure(List<String> addresses, Map<String, String> sourcesMissing) {
        configured = addresses;
        missing = sourcesMissing;
        addresses.forEach(this::learn);
    }

    /**
     * Adds an address where the group may be. Returns the new seed, or empty if the address is already known or can't
     * be added.
     */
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

    /**
     * Adds the address of a member of the last view, or of a node that has sent this node a join request. Lasting
     * silence at such an address does not prevent bootstrapping.
     */
    Optional<Seed> addCandidate(String address) {
        Optional<Seed> made = learn(address);
        made.ifPresent(seed -> seed.mayHaveMoved = true);
        return made;
    }

    /**
     * Reopens an address at which no node was reached in this round, because the node there has since sent a join
     * request. Returns the seed if it was reopened.
     */
    Optional<Seed> askAgain(String address) {
        return at(address)
                .filter(seed -> seed.status == Status.NOBODY || seed.status == Status.SILENT)
                .map(seed -> {
                    seed.status = Status.OPEN;
                    return seed;
                });
    }

    /** Returns the addresses at which a node answered when they were last dialled. */
    Stream<Seed> responsive() {
        return all.values().stream().filter(seed -> seed.missed == 0);
    }

    Collection<Seed> all() {
        return all.values();
    }

    /**
     * Returns the addresses to pass on to other nodes: the configured ones, and those that answered when they were last
     * dialled. If nodes also passed on other addresses, they would never forget the address of a node that no longer
     * exists.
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
        // If seeds are looked up, addresses change over time. The addresses of nodes that no longer exist are removed,
        // so that they don't block bootstrapping forever.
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

    /** Records why the connection attempt to an address has failed. */
    void refused(String address, ConnectFailure refusal, String why) {
        // Ignores the failure if a node was already reached there, because an earlier attempt may fail after a later
        // one has succeeded.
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

    /**
     * Returns the first result of this round that requires action by an operator, with its address, or empty if there
     * is none.
     */
    public Optional<String> misconfiguration() {
        return all.values().stream()
                .filter(seed -> seed.isRefusing || !seed.remedy.isEmpty())
                .findFirst()
                .map(seed -> seed.address + ": " + seed.why + (seed.remedy.isEmpty() ? "" : "; " + seed.remedy));
    }

    /** Returns true if every address has answered or has been given up for this round. */
    boolean roundOver() {
        return all.values().stream().noneMatch(seed -> seed.status == Status.OPEN || seed.status == Status.FOUND);
    }

    /**
     * Returns the copies of the group's state that were found in this round, keyed by node name, or by address if the
     * name is unknown.
     */
    public Map<String, StateCopy> copies() {
        Map<String, StateCopy> copies = new HashMap<>();
        for (Seed seed : all.values()) {
            // A node that has rejected the join request may be running the group, even if it has reported no copy. So
            // it counts as having a log.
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
     * Returns the nodes that may have the group's state but have not answered, and the reasons to doubt that the search
     * was complete. The nodes are taken from {@code former} and from the answers of other nodes, and the doubts include
     * {@code known}. Called at the end of a round.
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

    /**
     * Returns true if this node may stop waiting for a silent seed. A configured seed with a remedy is never given up,
     * because a node does run there, perhaps in the group but with another secret.
     */
    private boolean mayGiveUp(Seed seed) {
        if (givesUpSilentNodes && configured.contains(seed.address)) {
            return seed.remedy.isEmpty() && roundBeganNanos - seed.silentSinceNanos >= SILENCE_UNTIL_GIVEN_UP_NANOS;
        }
        return seed.mayHaveMoved || givesUpSilentNodes && seed.remedy.isEmpty();
    }

    /**
     * Returns true if this node is the one that may bootstrap the group if the group does not exist: the first seed or,
     * if seeds are looked up, the node whose name sorts first.
     */
    public boolean isFirst() {
        if (quorum > 0) {
            return others().stream().allMatch(name -> self.compareTo(name) < 0);
        }
        return configured.isEmpty()
                || own.get().contains(configured.get(0))
                || at(configured.get(0)).filter(seed -> seed.isThisNode).isPresent();
    }

    /**
     * Returns true if this node would bootstrap the group, for the response to another node's join request. The other
     * node relies on a negative answer for a while, so this node then needs another round before it may bootstrap.
     */
    public boolean mayBootstrap() {
        boolean first = quorum == 0 && isFirst();
        declined |= first && hidden;
        return first && !hidden;
    }

    /**
     * Returns true if more than half of the configured seeds are this node, or have answered that they are not in the
     * group. Seeds that are looked up have their own quorum instead.
     */
    public boolean hasMajorityAnswered() {
        long answered = configured.stream()
                .flatMap(address -> at(address).stream())
                .filter(seed -> seed.status == Status.SELF || seed.status == Status.NOT_IN)
                .count();
        return quorum > 0 || configured.isEmpty() || 2 * answered > configured.size();
    }

    /** Returns the names of the nodes that have answered that they are not in the group either. */
    public List<String> others() {
        return all.values().stream()
                .filter(seed -> seed.status == Status.NOT_IN)
                .flatMap(seed -> seed.id.stream())
                .map(MemberId::name)
                .distinct()
                .toList();
    }

    /**
     * Explains to the operator why the group was not found yet. The text has the result for each address, what to
     * correct if that is known, and the given reason.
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
     * Returns advice for the operator of a node that is waiting for silent seeds. It never suggests
     * {@code bootstrap=always}: the other nodes may only be slow to start, and an operator who followed that advice at
     * each of them would bootstrap several groups.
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

    /**
     * Explains to the operator which node bootstraps the group, if this node is not {@linkplain #isFirst the first}.
     */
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
