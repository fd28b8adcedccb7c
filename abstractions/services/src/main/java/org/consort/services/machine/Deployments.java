package org.consort.services.machine;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Remembers which release of a service each node has loaded last, to tell a deployment from a restart: a node that
 * returns with the same release has not asked for anything. This is replicated state, accessed only on the group's
 * thread.
 */
final class Deployments {

    /** How many nodes without a replica are remembered. Pods get a new name each time, so the oldest are forgotten. */
    private static final int ABSENT_NODES = 64;

    /** What it means that a replica has loaded the state. */
    enum Arrival {
        RESTART,
        DEPLOYMENT,
        /** An unknown node has a release that was replaced. That is a rollback, or the successor of a lost pod. */
        AMBIGUOUS
    }

    /** @param isPending whether the release was deployed at the node after the serving release had taken over */
    private record Loaded(String release, boolean isPending) {}

    private final Map<String, Loaded> byNode = new LinkedHashMap<>();
    private final Replicas replicas;

    Deployments(Replicas replicas) {
        this.replicas = replicas;
    }

    Arrival loaded(Replica replica) {
        String node = replica.member().name();
        Loaded before = byNode.remove(node);
        if (before != null && before.release().equals(replica.release())) {
            byNode.put(node, before);
            return Arrival.RESTART;
        }
        boolean isAmbiguous = before == null && byNode.containsValue(new Loaded(replica.release(), false));
        byNode.put(node, new Loaded(replica.release(), true));
        forgetOldest();
        return isAmbiguous ? Arrival.AMBIGUOUS : Arrival.DEPLOYMENT;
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

    /** Records a replica that had loaded the state before the group began to remember deployments. */
    void adopt(Replica replica) {
        byNode.putIfAbsent(replica.member().name(), new Loaded(replica.release(), false));
    }

    /** Returns true if the replica's release was deployed at its node since the last takeover. */
    boolean isPending(Replica replica) {
        return new Loaded(replica.release(), true)
                .equals(byNode.get(replica.member().name()));
    }

    /** Records that another release has begun to serve, which settles all deployments so far. */
    void takenOver() {
        byNode.replaceAll((node, loaded) -> new Loaded(loaded.release(), false));
    }

    void save(ByteWriter out) {
        out.putList(
                byNode.entrySet(),
                (to, each) -> to.putText(each.getKey())
                        .putText(each.getValue().release())
                        .putFlag(each.getValue().isPending()));
    }

    void restore(ByteReader in) {
        for (int left = in.count(Limits.REPLICAS + ABSENT_NODES, 1); left > 0; left--) {
            byNode.put(in.getText(Limits.NAME_BYTES), new Loaded(in.getText(Limits.NAME_BYTES), in.getFlag()));
        }
    }
}
