package org.consort.host.durable.recovery;

import java.util.function.BooleanSupplier;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;

/**
 * Moves a joining node to another transport, because a member or this node's log has reported that the group runs
 * there. It opens that transport and ends the current incarnation, so that the next incarnation searches for the group
 * on it. Runs on the group's thread.
 */
public final class TransportRedirect {

    private static final Logger LOG = PlainTextLogger.of(TransportRedirect.class);

    private final MemberContext context;
    private final GroupState state;
    private final BooleanSupplier hasSponsor;
    private boolean opening;

    /** @param hasSponsor returns true if a member has accepted this node in the meantime */
    public TransportRedirect(MemberContext context, GroupState state, BooleanSupplier hasSponsor) {
        this.context = context;
        this.state = state;
        this.hasSponsor = hasSponsor;
    }

    /** Returns true if this node has a transport with the given name, and that transport is currently installed. */
    public boolean isPossible(String transport) {
        return context.modules().hasTransport(transport) && !context.modules().isTransportAway(transport);
    }

    /** Returns true if this node requires TLS, and has no open transport with the given name that uses TLS. */
    boolean lacksRequiredTls(String transport) {
        Transport open = context.modules().openTransports().get(transport);
        return context.security().requiresTls() && (open == null || !open.verifiesNames());
    }

    /**
     * Redirects this node to the given transport, unless the node has been accepted by then. Opening a transport binds
     * a port, so that is done on a worker thread.
     */
    public void to(String transport, String why) {
        if (!opening) {
            opening = true;
            context.executors().workers().execute(() -> open(transport, why));
        }
    }

    /**
     * Opens a transport that the group was not configured with at this node. May block.
     *
     * @throws RuntimeException if the transport can't be opened, or the group must not use it here
     */
    public static Transport openOther(MemberContext context, String name) {
        Transport transport = context.modules().transport(name);
        if (transport.isExposed() && !context.environment().keepsFiles()) {
            throw new IllegalStateException("other machines can reach it, so this node must remember its group:"
                    + " set NodeSettings.data or consort.data, or make it the group's configured transport");
        }
        return transport;
    }

    /** Opens the transport, and reports the result to the group's thread. Runs on a worker thread. */
    private void open(String transport, String why) {
        try {
            openOther(context, transport);
            context.execute(() -> opened(transport, why));
        } catch (RuntimeException e) {
            LOG.warn(
                    "CONSORT-H707 group={} transport={} can't be opened: {}",
                    context.name(),
                    transport,
                    e.getMessage());
            context.execute(() -> failed(why + ", but this node can't use that transport: " + e.getMessage()));
        }
    }

    private void failed(String why) {
        opening = false;
        if (context.isJoining() && !hasSponsor.getAsBoolean()) {
            context.explain(why);
        }
    }

    private void opened(String transport, String why) {
        opening = false;
        if (context.isJoining() && !hasSponsor.getAsBoolean()) {
            context.status().setTransport(transport);
            context.notes().redirected();
            context.finish(
                    End.MOVED,
                    why + "; this node looks for the group on '" + transport + "' now, not on '"
                            + state.mainPath().transport + "'");
        }
    }
}
