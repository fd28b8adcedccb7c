package org.consort.host.member;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.host.admission.policy.MemberEnd;
import org.consort.host.durable.backup.StateRescue;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.models.GroupModels;
import org.consort.host.retained.RetainedState;

/** The group that outlives its members. */
public interface MemberOwner {
    /** The group as users hold it. */
    Group group();

    /** Its models. */
    GroupModels models();

    /** The state that an earlier incarnation may have retained. */
    RetainedState retained();

    /** Saves state that this node gives up. */
    StateRescue rescue();

    /** The receivers of direct messages, by subject. */
    Map<String, Consumer<DirectMessage>> receivers();

    /** What the user has asked for. */
    MemberEnd.Request request();

    /** The configured seeds. */
    List<String> seeds();

    /**
     * The member has ended, or could not be created.
     *
     * @param learned addresses at which the next incarnation may find the group
     */
    void ended(End end, String why, List<String> learned, long nowNanos);
}
