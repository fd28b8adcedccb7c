package org.consort.containers;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.processes.Await;
import org.consort.processes.HostNetwork;

/** Injects faults into a group whose members each run on a separate network host. */
final class NodeFaults {

    enum Fault {
        KILL,
        PAUSE,
        /** Cuts the member off from the group. All members that are cut off can still reach each other. */
        PARTITION
    }

    private final FeatureGroup group;
    private final HostNetwork network;
    private final Map<FeatureNode, Fault> faults = new LinkedHashMap<>();

    NodeFaults(FeatureGroup group) {
        this.group = group;
        this.network = group.cluster.network();
    }

    void inject(Fault fault, FeatureNode victim) throws IOException, InterruptedException {
        switch (fault) {
            case KILL -> victim.kill();
            case PAUSE -> victim.signal("STOP");
            case PARTITION -> network.moveToOtherSwitch(victim.host);
        }
        faults.put(victim, fault);
    }

    boolean affects(FeatureNode node) {
        return faults.containsKey(node);
    }

    List<FeatureNode> healthy() {
        return group.nodes.stream().filter(node -> !affects(node)).toList();
    }

    /** Waits for the given duration, and then ends all faults. */
    void healAfter(Duration duration) throws Exception {
        Await.elapse(duration);
        heal();
    }

    /** Ends all faults. Does not wait for the members to return. */
    void heal() throws IOException, InterruptedException {
        for (FeatureNode victim : faults.keySet()) {
            switch (faults.get(victim)) {
                case KILL -> victim.start();
                case PAUSE -> victim.signal("CONT");
                case PARTITION -> network.connect(victim.host);
            }
        }
        faults.clear();
    }
}
