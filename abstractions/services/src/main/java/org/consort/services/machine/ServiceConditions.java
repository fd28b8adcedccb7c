package org.consort.services.machine;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.consort.Group.Condition;
import org.consort.Group.Condition.Kind;
import org.consort.service.Services;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.replication.StateChange;

/** Raises and clears the conditions that report one service's problems at this node. Runs on the group's thread. */
final class ServiceConditions {

    /**
     * The minimum size of a service's state for a warning about the memory budget. A smaller service is not the cause
     * of a full budget.
     */
    private static final long NOTABLE_BYTES = 1 << 20;

    /** The subject of a condition. A service has at most one condition per topic. */
    private enum Topic {
        REPLICA,
        STANDBY,
        ROLLOUT,
        REPLAY,
        STALL,
        SAVE,
        CHANGE,
        STATE
    }

    private final StateMachineContext context;
    private final String name;
    private final Map<Topic, Condition> raised = new EnumMap<>(Topic.class);

    /** True from the failure of a checkpoint until this member's report of that failure is in the log. */
    private boolean isReportingFailure;

    ServiceConditions(StateMachineContext context, String name) {
        this.context = context;
        this.name = name;
    }

    /** Makes the node unready while it has an object that neither serves nor stands by. */
    void showReplica(Optional<RegisteredObject> registered, boolean isReady) {
        Optional<RegisteredObject.Failure> failure = registered.flatMap(RegisteredObject::failure);
        if (failure.isPresent()) {
            showFailure(failure.get());
        } else if (!isReady && registered.filter(RegisteredObject::isStateful).isPresent()) {
            String release = registered.orElseThrow().release();
            raise(
                    Topic.REPLICA,
                    Kind.MODEL_STARTING,
                    "this node's replica is loading the state"
                            + (release.equals(Releases.NONE) ? "" : " with release '" + release + "'"),
                    Optional.empty());
        } else {
            clear(Topic.REPLICA);
        }
    }

    void showFailure(RegisteredObject.Failure failure) {
        raise(
                Topic.REPLICA,
                Kind.MODEL_FAILED,
                "this node's replica does not serve: " + failure.reason(),
                Optional.of(failure.cause()));
    }

    void showStandby(Optional<StandbyStatus> status) {
        status.filter(standby -> standby.state() == StandbyStatus.State.UNEXPECTED)
                .ifPresentOrElse(
                        standby -> raise(Topic.STANDBY, Kind.MODEL_DEGRADED, standby.message(), Optional.empty()),
                        () -> clear(Topic.STANDBY));
    }

    /** Raises a condition while a rollout depends on the last replica of the serving release. */
    void showRollout(Optional<ReplicatedService> service) {
        service.filter(found -> found.releases().dependsOnLastReplica())
                .ifPresentOrElse(
                        found -> raise(
                                Topic.ROLLOUT,
                                Kind.MODEL_DEGRADED,
                                "no failure can be tolerated, because only "
                                        + found.serving().get(0).name()
                                        + " has a serving replica, and the other release can't take over after a crash."
                                        + " Finish the rollout, or roll it back",
                                Optional.empty()),
                        () -> clear(Topic.ROLLOUT));
    }

    /** Explains a {@link FieldMismatchException} or a {@link ResultMismatchException}. */
    static String whyDiffers(String service, Throwable mismatch, boolean isReplay) {
        if (mismatch instanceof FieldMismatchException) {
            return mismatch.getMessage() + " than the object of the same release that "
                    + (isReplay ? "has executed the last calls" : "serves")
                    + ". If these fields change the effect of a call, include their values in the name of the release."
                    + " If they don't, make them transient"
                    + (isReplay ? ". To replay the calls nevertheless, " + howToAccept(service) : "");
        }
        return isReplay
                ? "the replay of the calls since the last checkpoint differs: " + mismatch.getMessage()
                        + ". Start the release that executed these calls, and then update it. To discard their results"
                        + " instead, " + howToAccept(service)
                : "the replica was ejected, because " + mismatch.getMessage()
                        + ". Check that the object is deterministic, and that all replicas apply the same rules";
    }

    static String howToAccept(String service) {
        return "call Services.acceptReplay or run 'consort:service accept " + service + " --force' on this node";
    }

    void showReplay(int calls) {
        raise(
                Topic.REPLAY,
                Kind.MODEL_DEGRADED,
                "no replica could provide a fresh checkpoint, so this node's object executes the calls since the last checkpoint ("
                        + calls + "), and checks their results",
                Optional.empty());
    }

    void clearReplay() {
        clear(Topic.REPLAY);
    }

    /**
     * Raises a condition for a stalled call.
     *
     * @param why a description of the stalled call, or an empty string to clear the condition
     */
    void showStall(String why) {
        if (why.isEmpty()) {
            clear(Topic.STALL);
        } else {
            raise(Topic.STALL, Kind.MODEL_DEGRADED, why, Optional.empty());
        }
    }

    void showSaving(int seconds) {
        if (seconds < Services.DEFAULT_TIMEOUT.toSeconds()) {
            clear(Topic.SAVE);
        } else {
            raise(
                    Topic.SAVE,
                    Kind.MODEL_DEGRADED,
                    "this node's object has not saved its state within " + seconds + " s: check whether it hangs",
                    Optional.empty());
        }
    }

    void showChange(int bytes) {
        if (bytes < StateChange.MAX_BYTES / 10 * 9) {
            clear(Topic.CHANGE);
        } else {
            raise(
                    Topic.CHANGE,
                    Kind.STORE_NEARLY_FULL,
                    "the last batch of calls has changed " + (bytes >> 20) + " MiB of state, and the limit is "
                            + (StateChange.MAX_BYTES >> 20) + " MiB: delete data, or implement Incremental",
                    Optional.empty());
        }
    }

    void showChangeFailure(Throwable cause) {
        raise(Topic.CHANGE, Kind.MODEL_DEGRADED, LocalReplica.whyUndone(cause), Optional.of(cause));
    }

    /** Clears the conditions that apply only while an object is attached. */
    void clearObject() {
        clear(Topic.CHANGE);
        clear(Topic.REPLAY);
    }

    /**
     * Raises the condition for a failed checkpoint without waiting for the log, because only the member whose object
     * has failed can log the stack trace.
     */
    void showCheckpointFailure(String reason, Throwable cause) {
        isReportingFailure = true;
        raise(Topic.STATE, Kind.MODEL_DEGRADED, whyNoCheckpoint(reason), Optional.of(cause));
    }

    /** Called when this member's report of a failed checkpoint has reached the log. */
    void failureReported() {
        isReportingFailure = false;
    }

    /**
     * Raises or clears the condition for problems of the replicated state, which all members share. Returns true if the
     * condition depends on the memory budget and must be checked again later.
     */
    boolean showState(ReplicatedService service) {
        long sizeBytes = service.state().checkpoint().sizeBytes();
        if (!service.checkpoints().failures().reason().isEmpty()) {
            raise(
                    Topic.STATE,
                    Kind.MODEL_DEGRADED,
                    whyNoCheckpoint(service.checkpoints().failures().reason()),
                    Optional.empty());
        } else if (isReportingFailure) {
            return false;
        } else if (sizeBytes >= NOTABLE_BYTES
                && sizeBytes >= service.checkpoints().budgetBytes() / 10 * 9) {
            raise(
                    Topic.STATE,
                    Kind.STORE_NEARLY_FULL,
                    "its state has " + (sizeBytes >> 20) + " MiB, and the memory budget leaves "
                            + (service.checkpoints().budgetBytes() >> 20)
                            + " MiB for it: delete data and ask for a checkpoint, or raise -Xmx on all nodes",
                    Optional.empty());
            return true;
        } else {
            clear(Topic.STATE);
        }
        return false;
    }

    /** Clears the condition about the replicated state, because the service was removed. */
    void clearState() {
        isReportingFailure = false;
        clear(Topic.STATE);
    }

    static String whyNoCheckpoint(String reason) {
        return "its checkpoint has failed: " + reason
                + ". Until a checkpoint succeeds, each method accepts only a limited number of calls";
    }

    private void raise(Topic topic, Kind kind, String message, Optional<Throwable> cause) {
        Condition condition = new Condition(kind, "service '" + name + "': " + message);
        if (!condition.equals(raised.put(topic, condition))) {
            cause.ifPresentOrElse(
                    thrown -> context.raise(key(topic), condition, thrown), () -> context.raise(key(topic), condition));
        }
    }

    private void clear(Topic topic) {
        if (raised.remove(topic) != null) {
            context.clear(key(topic));
        }
    }

    private String key(Topic topic) {
        return name + " " + topic.name().toLowerCase(Locale.ROOT);
    }
}
