package org.consort.feature;

import java.time.Instant;
import java.util.List;

/**
 * A change of a group's features, in progress or in the history. It is the same at all members.
 *
 * @param id the index of the log entry that began it
 * @param action what it does
 * @param feature the ID of the new version, or of the feature that is removed; for a restore, the names of the features
 * @param submitter the name of the member that submitted it
 * @param time when it was requested, by the submitter's clock
 * @param dryRun whether it only resolves the bundles
 * @param phase its current phase
 * @param transferredBytes how much of {@code totalBytes} is in the log
 * @param totalBytes the size of the bundles that the group lacked
 * @param reason why it is rolled back, or why a dry run failed, as a message for operators; otherwise empty
 * @param members the members that take part, oldest first; empty during the transfer
 */
public record Deployment(
        long id,
        Action action,
        String feature,
        String submitter,
        Instant time,
        boolean dryRun,
        Phase phase,
        long transferredBytes,
        long totalBytes,
        String reason,
        List<MemberResult> members) {

    /** What a deployment does. */
    public enum Action {
        /** Adds a feature. */
        INSTALL,
        /** Replaces a feature with another version, one member at a time. */
        UPDATE,
        /** Removes a feature. */
        REMOVE,
        /**
         * Brings back the features that a node has on disk, after the group has lost them. Nodes submit this
         * automatically.
         */
        RESTORE
    }

    /** The phases of a deployment, in order. */
    public enum Phase {
        /** The bundles travel through the log. */
        TRANSFERRING,
        /** Members store, verify and resolve the bundles. Nothing that runs has changed. */
        INSTALLING,
        /** The first decision was taken: installed everywhere. Members start the new version, and check its health. */
        STARTING,
        /**
         * The second decision was taken: healthy everywhere. Members record it on disk, and delete the previous
         * version.
         */
        COMMITTING,
        /** The deployment has failed, or a dry run has ended. Members return to the previous version. */
        ROLLING_BACK,
        /** Final: the group runs the new version. */
        COMMITTED,
        /** Final: the group runs the previous version. A dry run always ends here. */
        ROLLED_BACK
    }

    /** A member's progress at the time of the decision. */
    public enum Step {
        /** It has not installed the bundles. */
        WAITING,
        /** It has installed the bundles. If the change does not concern this member, it has only stored them. */
        INSTALLED,
        /** It is starting the new version, or was when another member failed. */
        STARTING,
        /** It has started the new version, and found it healthy. */
        HEALTHY,
        /** It has reported a failure, or has not answered in time. */
        FAILED,
        /** It has left the group, and carries out the decision when it returns. */
        LEFT
    }

    /**
     * One member's part in a deployment.
     *
     * @param member the member's name
     * @param step its progress at the time of the decision
     * @param problem why it failed, or why it has not carried out the decision, as a message for operators; otherwise
     *     empty
     */
    public record MemberResult(String member, Step step, String problem) {}

    /** Copies the list. */
    public Deployment {
        members = List.copyOf(members);
    }

    /**
     * Whether the deployment was committed or, for a dry run, resolved at all members. False while it is in progress.
     */
    public boolean succeeded() {
        return phase == Phase.COMMITTED || (phase == Phase.ROLLED_BACK && dryRun && reason.isEmpty());
    }
}
