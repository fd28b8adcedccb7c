package org.consort.host.recovery;

import org.consort.Member;
import org.consort.host.context.MemberContext;
import org.consort.host.context.MemberContext.Phase;
import org.consort.host.log.GroupSnapshot;
import org.consort.host.state.GroupState;

/**
 * Chooses the transport on which nodes meet to recover a group from its log: the one of the newest epoch that any of them has. The machines
 * of older epochs meet there, too, whatever transport those ran on: they know each other by name. Once this node is a member, it stays where the group
 * is. Group's thread.
 */
final class RecoveryTransport {

    private final MemberContext context;
    private final GroupState state;
    private final TransportRedirect redirect;
    private String wanted = "";
    private long nextMoveNanos = Long.MIN_VALUE;

    RecoveryTransport(MemberContext context, GroupState state, TransportRedirect redirect) {
        this.context = context;
        this.state = state;
        this.redirect = redirect;
    }

    /** True if the log says that the group runs on another transport than this member. Then the next incarnation starts there. */
    boolean redirectIfElsewhere(GroupSnapshot.Head newest) {
        String here = state.mainPath().transport;
        String there = newest.stack().transport();
        if (there.equals(here) || context.notes().isRedirectedTo(newest.epoch(), here)) {
            return false;
        }
        redirectTo(there);
        return true;
    }

    /** After the end of what this node had on disk, the group's log continues over another transport. */
    void followLog() {
        String transport = state.namedStack().transport();
        context.notes().continuesOn(state.epoch(), transport);
        redirectTo(transport);
    }

    private void redirectTo(String transport) {
        String why = "this node's log says that the group runs on transport '" + transport + "'";
        wanted = transport;
        nextMoveNanos = context.now() + context.settings().timing().suspicionNanos();
        if (redirect.isPossible(transport)) {
            context.explain(why + ", and opens it");
            redirect.to(transport, why);
        } else {
            // It may not have started yet: services start in any order.
            context.explain(
                    why + ", which this node does not have: configure one with that name; the node waits until then");
        }
    }

    /** Retries a redirect that has failed. */
    void tick(long nowNanos) {
        if (isLooking() && !wanted.isEmpty() && nowNanos >= nextMoveNanos) {
            redirectTo(wanted);
        }
    }

    private boolean isLooking() {
        return context.phase() == Phase.JOINING;
    }

    /** A node with a newer epoch has more recent information on the group's transport. */
    void follow(Member who, long newest) {
        boolean elsewhere = !who.addresses().containsKey(state.mainPath().transport);
        if (isLooking() && elsewhere && newest > state.epoch()) {
            who.addresses().keySet().stream()
                    .filter(redirect::isPossible)
                    .findFirst()
                    .ifPresent(transport -> {
                        context.notes().continuesOn(newest, transport);
                        redirect.to(transport, who.id() + " has more of the group's log, on '" + transport + "'");
                    });
        }
    }
}
