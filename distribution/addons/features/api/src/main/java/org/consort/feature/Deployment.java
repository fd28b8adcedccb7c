package org.consort.feature;

import java.time.Instant;
import java.util.List;

/**
 * A change of a group's features, either in progress or in the history. All members see the same value.
 *
 * @param id the index of the log entry that began the deployment
 * @param action what the deployment does
 * @param feature the ID of the new version, or of the feature that is removed; for a restore, the names of the features
 * @param submitter the name of the member that submitted the deployment
 * @param time when the deployment was requested, by the submitter's clock
 * @param dryRun whether the deployment only resolves the bundles, without changing anything
 * @param phase the current phase
 * @param transferredBytes how many of the {@code totalBytes} have been written to the log
 * @param totalBytes the total size of the bundles that the group did not have yet
 * @param reason why the deployment is rolled back, or why a dry run failed, as a message for operators; otherwise empty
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
         * Reinstalls the features that a node has on disk, after the group has lost them. Nodes submit this action
         * automatically.
         */
        RESTORE
    }

    /** The phases of a deployment, in order. */
    public enum Phase {
        /** The bundles are being sent to the members through the log. */
        TRANSFERRING,
        /**
         * Members store, verify and resolve the bundles. The running bundles and configurations are not changed yet.
         */
        INSTALLING,
        /**
         * The group has decided that all members have installed the bundles (the first decision). Members start the new
         * version, and check its health.
         */
        STARTING,
        /**
         * The group has decided that the new version is healthy at all members (the second decision). Members record
         * the version on disk, and delete the previous version.
         */
        COMMITTING,
        /** The deployment has failed, or a dry run has ended. Members return to the previous version. */
        ROLLING_BACK,
        /** The deployment has ended, and the group runs the new version. */
        COMMITTED,
        /** The deployment has ended, and the group runs the previous version. A dry run always ends in this phase. */
        ROLLED_BACK
    }

    /** How far a member had progressed when the group decided to commit or roll back. */
    public enum Step {
        /** The member has not installed the bundles yet. */
        WAITING,
        /** The member has installed the bundles. If the change does not affect this member, it has only stored them. */
        INSTALLED,
        /** The member is starting the new version, or was starting it when another member failed. */
        STARTING,
        /** The member has started the new version, and found it healthy. */
        HEALTHY,
        /** The member has reported a failure, or has not answered in time. */
        FAILED,
        /** The member has left the group. It applies the commit or rollback when it rejoins. */
        LEFT
    }

    /**
     * The result of a deployment at one member.
     *
     * @param member the member's name
     * @param step how far the member had progressed when the group decided to commit or roll back
     * @param problem why the member failed, or why it has not applied the commit or rollback, as a message for
     *     operators; otherwise empty
     */
    public record MemberResult(String member, Step step, String problem) {}

    /** Copies the list. */
    public Deployment {
        members = List.copyOf(members);
    }

    /**
     * Returns true if the deployment was committed or, for a dry run, if the bundles resolved at all members. Returns
     * false while the deployment is in progress.
     */
    public boolean succeeded() {
        return phase == Phase.COMMITTED || (phase == Phase.ROLLED_BACK && dryRun && reason.isEmpty());
    }
}
