package org.consort.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The rule <em>Deliberate</em> of a {@link RolloutRun}: another release answers calls only after enough of its replicas
 * were deployed, or after the last serving replica has stopped gracefully beside a deployed one, or on a command. A
 * node with a new name and a release that has served before is not deployed. The rule knows only what the operator did
 * and what the callers got. A <em>step</em> lasts from one healthy group to the next.
 */
final class TakeoverRule {

    private final List<RolloutNode> roster;
    private final Set<Integer> served = new HashSet<>();

    /** The nodes whose release was deployed, and has not served since. */
    private final Set<RolloutNode> deployed = new HashSet<>();

    /** The nodes that were started with the serving release. They may have served before another release took over. */
    private final Set<RolloutNode> reinforcements = new HashSet<>();

    /** The nodes whose replica may not have served at some time in this step. */
    private final Set<RolloutNode> interrupted = new HashSet<>();

    /** The releases that were deployed in this step. */
    private final Set<Integer> deployments = new TreeSet<>();

    private final Set<Integer> permitted = new TreeSet<>();
    private boolean hasGracefulStop;
    private int serving;
    private int latestSize;

    TakeoverRule(List<RolloutNode> roster, int firstRelease) {
        this.roster = roster;
        this.serving = firstRelease;
        served.add(firstRelease);
    }

    /** Returns the release that has answered the latest call. */
    int serving() {
        return serving;
    }

    boolean hasServed(int release) {
        return served.contains(release);
    }

    /** Returns true if the operator's actions in this step allow the release to take over. */
    boolean permits(int release) {
        return permitted.contains(release);
    }

    /** Returns true if a replica was deployed, and should be standing by. */
    boolean hasDeployedStandby() {
        return roster.stream()
                .anyMatch(node -> deployed.contains(node) && !reinforcements.contains(node) && node.release != serving);
    }

    /** Records that a node starts with another release than before, or with a name that the group does not know. */
    void deployed(RolloutNode node, boolean isUnknown) {
        if (node.hasReplica && (!isUnknown || node.release == serving || !served.contains(node.release))) {
            deployed.add(node);
            reinforcements.remove(node);
            if (node.release == serving) {
                reinforcements.add(node);
            }
            deployments.add(node.release);
        }
        interrupted(node, false);
    }

    /** Records the operator's command that a release takes over. */
    void promoted(int release) {
        permitted.add(release);
    }

    /** Records that a node's replica stops, crashes or hangs. */
    void interrupted(RolloutNode node, boolean isGraceful) {
        interrupted.add(node);
        hasGracefulStop |= isGraceful && node.replicates(serving);
        updatePermitted();
    }

    private void updatePermitted() {
        long remaining = roster.stream()
                .filter(node -> node.replicates(serving) && !interrupted.contains(node))
                .count();
        for (RolloutNode candidate : deployed) {
            int release = candidate.release;
            long count =
                    deployed.stream().filter(node -> node.release == release).count();
            if (release != serving
                    && (deployments.contains(release) && count >= remaining || hasGracefulStop && remaining == 0)) {
                permitted.add(release);
            }
        }
    }

    /** Records the answer to a call that has appended a line. Returns false if it violates the rule. */
    boolean accepts(Journal.End end) {
        if (end.size() <= latestSize) {
            return true;
        }
        latestSize = end.size();
        if (end.release() == serving) {
            return true;
        }
        serving = end.release();
        served.add(serving);
        boolean isPermitted = permits(serving);
        updatePermitted();
        return isPermitted;
    }

    void endStep() {
        deployed.removeIf(node -> node.release == serving || !roster.contains(node));
        interrupted.clear();
        deployments.clear();
        permitted.clear();
        hasGracefulStop = false;
    }
}
