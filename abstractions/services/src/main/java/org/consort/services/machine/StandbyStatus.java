package org.consort.services.machine;

import org.consort.services.release.ReleaseFingerprint;

/**
 * Why a standby replica does not serve; see {@link Releases}.
 *
 * @param message an explanation for operators
 */
record StandbyStatus(State state, String message) {

    /** The time after which a standby is reported as unexpected, because a rollout should have finished by then. */
    private static final int ROLLOUT_TICKS = 1200;

    /**
     * The time without a serving replica after which a standby is reported as unexpected. It equals the timeout of
     * blocking calls.
     */
    private static final int INTERRUPTION_TICKS = 60;

    enum State {
        /** Another release serves during a rollout. The node is ready, so that the rollout continues. */
        WAITING,
        /** The node is ready, but the rollout is not going as expected. */
        UNEXPECTED,
        /** The replica's release is taking over the service from another release. */
        TAKING_OVER,
        /** The replica needs an operator before it can serve. The node is not ready, so that a rollout pauses. */
        BLOCKED
    }

    boolean isReady() {
        return state == State.WAITING || state == State.UNEXPECTED;
    }

    /**
     * Determines the status of a replica that is on standby.
     *
     * @param ticks the number of ticks for which the replica has been standing by
     * @param interruptedTicks the number of ticks for which no replica has served
     * @param wasWaiting whether the node has been ready beside a serving replica. It then stays ready
     */
    static StandbyStatus of(
            ReplicatedService service, Replica replica, int ticks, int interruptedTicks, boolean wasWaiting) {
        Releases releases = service.releases();
        String own = "release '" + replica.release() + "'";
        boolean isUnconfirmed = !wasWaiting && releases.needsConfirmation(replica);
        if (releases.isBlocked() && !service.hasUnsavedResults()) {
            return new StandbyStatus(
                    isUnconfirmed ? State.BLOCKED : State.UNEXPECTED,
                    "no replica serves. Start release '" + releases.current() + "' on any node. To continue with " + own
                            + " instead, " + howToPromote(service));
        } else if (releases.isBlocked()) {
            return new StandbyStatus(
                    State.BLOCKED,
                    "release '" + releases.original() + "' has stopped without a checkpoint, and the replay of its last"
                            + " calls by " + own + " could produce a different state. Start the release that executed"
                            + " these calls on any node, and then update it. If both releases apply the same rules, "
                            + ServiceConditions.howToAccept(service.name())
                            + hint(replica.release(), releases.original()));
        } else if (releases.isNext(replica)) {
            String failure = service.checkpoints().failures().reason();
            return releases.isHandingOver() || failure.isEmpty()
                    ? new StandbyStatus(State.TAKING_OVER, "")
                    : new StandbyStatus(
                            State.BLOCKED,
                            own + " can't take over, because the checkpoint of release '" + releases.current()
                                    + "' has failed: " + failure
                                    + ". If both releases apply the same rules, give them the same name");
        } else if (isUnconfirmed) {
            return new StandbyStatus(
                    State.BLOCKED,
                    own + " was here before release '" + releases.current() + "' took over, so this"
                            + " new node may only stand in for a lost one. Finish the rollout, or confirm the rollback: "
                            + howToPromote(service));
        } else if (interruptedTicks >= INTERRUPTION_TICKS) {
            return new StandbyStatus(
                    State.UNEXPECTED,
                    "no replica serves, because release '" + releases.current()
                            + "' is still loading or saving the state: check whether its objects hang");
        }
        String waiting = "this node's replica has " + own + ", and stands by while another release serves";
        long count = service.replicas().all().stream()
                .map(Replica::release)
                .distinct()
                .count();
        return ticks < ROLLOUT_TICKS && count <= 2
                ? new StandbyStatus(State.WAITING, waiting)
                : new StandbyStatus(
                        State.UNEXPECTED,
                        waiting + ". It can't take over after a crash, so finish the rollout or roll it back"
                                + hint(replica.release(), releases.current()));
    }

    private static String howToPromote(ReplicatedService service) {
        return "call Services.promote or run 'consort:service promote " + service.name()
                + " --force' on a node with this release";
    }

    private static String hint(String release, String other) {
        return !release.equals(other) && ReleaseFingerprint.haveSameCode(release, other)
                ? ". The releases have the same code, and differ only in a final field. If that field does not"
                        + " affect calls, like a port or a start time, make it transient or name the release"
                : "";
    }
}
