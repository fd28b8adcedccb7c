package org.consort.host.member;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.host.admission.policy.MemberEnd;
import org.consort.host.durable.backup.StateRescue;
import org.consort.host.durable.recovery.PendingOverwrites;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.models.GroupModels;
import org.consort.host.retained.RetainedState;

/**
 * The group as its member sees it. The group outlives the member's incarnations, and provides everything that they
 * share.
 */
public interface MemberOwner {
    /** Returns the {@code Group} object that applications use. */
    Group group();

    /** Returns the group's models. */
    GroupModels models();

    /** Returns the state that an earlier incarnation may have retained. */
    RetainedState retained();

    /** Returns the decision on overwritten log entries that the previous incarnation may have left pending. */
    PendingOverwrites pendingOverwrites();

    /** Returns the component that saves state which this node gives up to rescue files. */
    StateRescue rescue();

    /** Returns the receivers of direct messages, by subject. */
    Map<String, Consumer<DirectMessage>> receivers();

    /** Returns whether, and how, the user has requested to leave the group. */
    MemberEnd.Request request();

    /** Returns true if the operator has configured a protocol, which then overrides the protocol of a backup. */
    boolean isProtocolNamed();

    /** Returns the configured seeds, which are the addresses at which the node looks for its group. */
    List<String> seeds();

    /**
     * Called when the member has ended, or could not be created.
     *
     * @param learned addresses at which the next incarnation may find the group
     */
    void ended(End end, String why, List<String> learned, long nowNanos);
}
