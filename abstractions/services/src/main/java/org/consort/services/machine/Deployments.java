package org.consort.services.machine;

import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.consort.service.ServiceInfo.Role;
import org.consort.services.release.ReleaseFingerprint;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Remembers which release of a service each node has loaded last, to tell a deployment from a restart: a node that
 * returns with the same release has not asked for anything. Neither has an unknown node with an earlier release,
 * because it may be the successor of a lost pod. This is replicated state, accessed only on the group's thread.
 */
final class Deployments {

    /** How many nodes without a replica are remembered. Pods get a new name each time, so the oldest are forgotten. */
    private static final int ABSENT_NODES = 64;

    private static final int RELEASES = 256;

    /** What it means that a replica has loaded the state. */
    enum Arrival {
        /** Nobody has asked for the release. */
        RESTART,
        DEPLOYMENT,
        /** An unknown node has a release that was there at the last takeover, and counts as deployed nevertheless. */
        AMBIGUOUS
    }

    /** How a node's release relates to the last takeover. Snapshots store the ordinal. */
    private enum Status {
        /** The node had it before. */
        SETTLED,
        /** It was deployed at the node afterwards. */
        PENDING,
        /** The node has appeared afterwards, with an earlier release. */
        UNCONFIRMED
    }

    private record Loaded(String release, Status status) {}

    private final Map<String, Loaded> byNode = new LinkedHashMap<>();

    /** The releases that any node had at a takeover, the most recent last. Empty below {@link Levels#SUCCESSORS}. */
    private final Set<String> settled = new LinkedHashSet<>();

    private final Replicas replicas;
    private final IntSupplier level;

    Deployments(Replicas replicas, IntSupplier level) {
        this.replicas = replicas;
        this.level = level;
    }

    /** @param inUse the releases that serve, have served last, or are about to serve */
    Arrival loaded(Replica replica, List<String> inUse) {
        String node = replica.member().name();
        String release = replica.release();
        // A restart reads the configuration again, and so may give earlier code the parameters of a later release.
        boolean hasEarlierCode = !hasCodeOf(release, inUse) && hasCodeOf(release, settled);
        Loaded before = byNode.remove(node);
        if (before != null
                && (before.release().equals(release)
                        || hasEarlierCode && hasCodeOf(release, List.of(before.release())))) {
            byNode.put(node, new Loaded(release, before.status()));
            return Arrival.RESTART;
        }
        boolean isUnconfirmed =
                before == null && (hasEarlierCode || settled.contains(release) && !inUse.contains(release));
        boolean isAmbiguous = before == null && byNode.containsValue(new Loaded(release, Status.SETTLED));
        byNode.put(node, new Loaded(release, isUnconfirmed ? Status.UNCONFIRMED : Status.PENDING));
        forgetOldest();
        if (isUnconfirmed) {
            return Arrival.RESTART;
        }
        return isAmbiguous ? Arrival.AMBIGUOUS : Arrival.DEPLOYMENT;
    }

    private static boolean hasCodeOf(String release, Collection<String> others) {
        return others.stream().anyMatch(other -> ReleaseFingerprint.haveSameCode(release, other));
    }

    private void forgetOldest() {
        Set<String> present =
                replicas.all().stream().map(each -> each.member().name()).collect(Collectors.toSet());
        for (Iterator<String> all = byNode.keySet().iterator(); byNode.size() > present.size() + ABSENT_NODES; ) {
            if (!present.contains(all.next())) {
                all.remove();
            }
        }
    }

    /** Records the replicas that had loaded the state before the level was raised. May be called repeatedly. */
    void levelChanged() {
        replicas.all().stream()
                .filter(replica -> replica.is(Role.READY) || replica.is(Role.STANDBY))
                .forEach(replica ->
                        byNode.putIfAbsent(replica.member().name(), new Loaded(replica.release(), Status.SETTLED)));
        if (settled.isEmpty()) {
            rememberSettled();
        }
    }

    /** Returns true if the replica's release was deployed at its node since the last takeover. */
    boolean isPending(Replica replica) {
        return has(replica, Status.PENDING);
    }

    /** Returns true if the replica may be the successor of a lost pod, or a rollback. */
    boolean isUnconfirmed(Replica replica) {
        return has(replica, Status.UNCONFIRMED);
    }

    private boolean has(Replica replica, Status status) {
        return new Loaded(replica.release(), status)
                .equals(byNode.get(replica.member().name()));
    }

    /** Records that another release has begun to serve, which settles all deployments so far. */
    void takenOver() {
        byNode.replaceAll((node, loaded) -> new Loaded(loaded.release(), Status.SETTLED));
        rememberSettled();
    }

    private void rememberSettled() {
        for (Loaded loaded : byNode.values()) {
            if (loaded.status() == Status.SETTLED && level.getAsInt() >= Levels.SUCCESSORS) {
                settled.remove(loaded.release());
                settled.add(loaded.release());
            }
        }
        while (settled.size() > RELEASES) {
            settled.remove(settled.iterator().next());
        }
    }

    void save(ByteWriter out) {
        out.putList(
                byNode.entrySet(),
                (to, each) -> to.putText(each.getKey())
                        .putText(each.getValue().release())
                        .putByte(each.getValue().status().ordinal()));
        if (!settled.isEmpty()) {
            out.putList(settled, ByteWriter::putText);
        }
    }

    /** Reads what {@link #save} wrote, which must be the end of its section. */
    void restore(ByteReader in) {
        for (int left = in.count(Limits.REPLICAS + ABSENT_NODES, 1); left > 0; left--) {
            byNode.put(
                    in.getText(Limits.NAME_BYTES),
                    new Loaded(in.getText(Limits.NAME_BYTES), in.getEnum(Status.values())));
        }
        if (in.hasRemaining()) {
            settled.addAll(in.getList(RELEASES, from -> from.getText(Limits.NAME_BYTES)));
        }
    }
}
