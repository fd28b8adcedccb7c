package org.consort.host.admission.policy;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.host.base.network.TransportAddress;

/**
 * Who exists, according to the lookups of the seeds. With {@code unlisted.timeout.ms}, this replaces crash reports and
 * remembered names. It works like a lease (Gray and Cheriton 1989) that the platform grants by listing a node:
 *
 * <ul>
 *   <li>A lookup <em>confirms</em> this node if it lists this node, or a member that this one works with. That is good
 *       for a third of the timeout.
 *   <li>So a node that has not been listed for the whole timeout no longer serves, even if it still runs. The rest of
 *       the time allows for stale answers.
 *   <li>Any listed node may have joined other nodes, and confirm those. So all listed nodes have to answer, for half of
 *       the timeout.
 * </ul>
 *
 * <p>See {@code docs/internals/adr/0067-the-platform-says-who-exists.md}. Addresses may be written with or without
 * their transport. Group's thread.
 */
public final class Listing {

    private static final long NEVER = Long.MIN_VALUE / 2;
    private static final int LOOKUPS_PER_TIMEOUT = 15;
    /** A node may have come and gone in a longer gap between two confirmations. */
    private static final int GAPS_PER_TIMEOUT = 5;

    private final long timeoutNanos;
    /** The addresses that were listed within the timeout, and when that was last. */
    private final Map<String, Long> listed = new HashMap<>();

    private Set<String> latest = Set.of();
    /** When the last successful lookup began. */
    private long latestNanos = NEVER;
    /** When the last lookup began that has confirmed this node. */
    private long confirmedNanos = NEVER;
    /** Since when there has been no gap between the confirmations. */
    private long watchedSinceNanos;

    private String failure = "";
    private Map<String, Long> ours = Map.of();
    /** The same with the members that are out of contact. */
    private Set<String> members = Set.of();

    private long leaseEndNanos = NEVER;
    private Map<String, MemberId> answers = Map.of();
    private long answersSinceNanos;

    /** @param timeoutNanos the setting {@code unlisted.timeout.ms}; 0 if the lookups say nothing about who exists */
    public Listing(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    public boolean isEnabled() {
        return timeoutNanos > 0;
    }

    /** The time between two lookups; 0 unless this is enabled. */
    public long intervalNanos() {
        return timeoutNanos / LOOKUPS_PER_TIMEOUT;
    }

    /** For how long a confirmation lets a member serve. */
    public long leaseNanos() {
        return timeoutNanos / 3;
    }

    /** Long enough for a lease to run out, and for the holders of locks to notice that. */
    public long quietNanos() {
        return timeoutNanos / 2;
    }

    // ---- lookups

    /** A lookup that began at this time has succeeded. */
    public void found(Collection<String> addresses, long beganNanos, long nowNanos) {
        if (beganNanos < latestNanos) {
            return;
        }
        latest = keys(addresses);
        latestNanos = beganNanos;
        failure = "";
        latest.forEach(address -> listed.put(address, nowNanos));
        listed.values().removeIf(lastNanos -> lastNanos < beganNanos - timeoutNanos);
        confirm(nowNanos);
    }

    public void failed(String why) {
        failure = why;
    }

    /**
     * Sets the addresses that confirm this node if they are listed.
     *
     * @param contactNanos for each, when the node there last worked with this one. Its listing says nothing about the
     *     time after that
     */
    public void confirmBy(Map<String, Long> contactNanos, long nowNanos) {
        members = keys(contactNanos.keySet());
        ours = new HashMap<>();
        contactNanos.forEach((address, lastNanos) -> {
            if (nowNanos - lastNanos < leaseNanos()) {
                ours.put(key(address), lastNanos);
            }
        });
        confirm(nowNanos);
    }

    private void confirm(long nowNanos) {
        ours.forEach((address, contactNanos) -> {
            if (latest.contains(address)) {
                if (latestNanos - confirmedNanos > timeoutNanos / GAPS_PER_TIMEOUT) {
                    watchedSinceNanos = nowNanos;
                }
                confirmedNanos = latestNanos;
                leaseEndNanos = Math.max(leaseEndNanos, Math.min(latestNanos, contactNanos) + leaseNanos());
            }
        });
    }

    public long leaseEndNanos() {
        return leaseEndNanos;
    }

    /** Whether the last successful lookup has not confirmed this node. */
    public boolean isDenied() {
        return latestNanos > confirmedNanos;
    }

    /** Why this node has no recent confirmation, for the operator. */
    public String whyUnconfirmed() {
        if (!failure.isEmpty()) {
            return "the lookup of the seeds fails (" + failure + ")";
        }
        return isDenied()
                ? "the lookup of the seeds does not list " + String.join(" or ", new TreeSet<>(ours.keySet()))
                        + "; it must list every node that runs, ready or not"
                : "the lookup of the seeds does not answer in time";
    }

    // ---- what follows from them

    /**
     * Whether the node at this address does not exist, whatever it says: the lookups have not listed it for the whole
     * timeout.
     */
    public boolean excludes(String address) {
        return isEnabled() && hasWatched() && !isListed(address);
    }

    /** Whether a lookup within the timeout has listed this address. */
    public boolean isListed(String address) {
        return listed.containsKey(key(address));
    }

    private boolean hasWatched() {
        return confirmedNanos != NEVER && !isDenied() && confirmedNanos - watchedSinceNanos >= timeoutNanos;
    }

    /**
     * Records who answers now, by address: this node, its members in reach, and other nodes that are
     * {@linkplain #isListed listed}. Call it whenever that is known, so that changes are noticed.
     */
    public void answering(Map<String, MemberId> nodes, long nowNanos) {
        Map<String, MemberId> now = new HashMap<>();
        nodes.forEach((address, id) -> now.put(key(address), id));
        if (!now.equals(answers)) {
            answers = now;
            answersSinceNanos = nowNanos;
        }
    }

    /** Why nodes that do not answer may still serve, or have the group's state; empty if there are none. */
    public String doubt(long nowNanos) {
        return doubt(silent(), quietNanos(), nowNanos);
    }

    /**
     * Like {@link #doubt}, for a node that would found the group. A silent address may be that of a survivor, or of a
     * node on a dead machine. It is taken for dead if the platform has replaced it: as many new nodes have met as
     * {@code found.quorum} allows for, and the silent ones are no quorum.
     */
    public String doubtOfFounder(int quorum, long nowNanos) {
        Set<String> silent = silent();
        long nodes = latest.stream()
                .filter(answers::containsKey)
                .map(answers::get)
                .distinct()
                .count();
        boolean areReplaced = !silent.isEmpty() && nodes >= 2 * quorum - 1 && silent.size() < quorum;
        return areReplaced ? doubt(Set.of(), timeoutNanos, nowNanos) : doubt(nowNanos);
    }

    /**
     * The other side of {@link #doubtOfFounder}: whether the listed nodes outside this member's group may found a new
     * one.
     *
     * @param joiners the nodes that this member sends the state to. They are no founders
     * @param hasLapsed whether this member has long been without a lease. It may then have missed the lookups that
     *     listed all founders, and the end of its transfers
     */
    public boolean mayBeReplaced(int quorum, Stream<Member> joiners, boolean hasLapsed) {
        Set<String> together = new HashSet<>(ours.keySet());
        if (!hasLapsed) {
            joiners.forEach(joiner -> together.addAll(keys(joiner.addresses().values())));
        }
        long others = latest.stream()
                .filter(address -> !members.contains(address) && !together.contains(address))
                .count();
        return together.stream().filter(latest::contains).count() < quorum
                && others >= (hasLapsed ? 1 : 2 * quorum - 1);
    }

    private Set<String> silent() {
        Set<String> silent = new TreeSet<>(listed.keySet());
        silent.removeAll(answers.keySet());
        return silent;
    }

    private String doubt(Set<String> silent, long steadyNanos, long nowNanos) {
        if (isDenied() || nowNanos - confirmedNanos > timeoutNanos / GAPS_PER_TIMEOUT) {
            return whyUnconfirmed();
        }
        String stillListed = silent.stream().filter(latest::contains).collect(Collectors.joining(", "));
        if (!stillListed.isEmpty()) {
            return "it waits for " + stillListed + ", for as long as the seeds list them";
        }
        return silent.isEmpty() && hasWatched() && nowNanos - answersSinceNanos >= steadyNanos
                ? ""
                : "it waits for up to " + timeoutNanos / 1_000_000
                        + " ms (unlisted.timeout.ms), so that nodes that were removed have stopped serving";
    }

    // ---- addresses

    /** A node's entry in the argument of {@link #answering}. */
    public static Map<String, MemberId> entries(Member node) {
        Map<String, MemberId> entries = new HashMap<>();
        node.addresses().values().forEach(address -> entries.put(address, node.id()));
        return entries;
    }

    private static Set<String> keys(Collection<String> addresses) {
        return addresses.stream().map(Listing::key).collect(Collectors.toSet());
    }

    private static String key(String written) {
        return TransportAddress.parse(written, "").canonicalAddress();
    }
}
