package org.consort.host.durable.recovery;

import java.util.function.BooleanSupplier;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the next incarnation of this node look for the group on another transport, once that is open. A member, or this
 * node's log, has said that the group runs there. Group's thread.
 */
public final class TransportRedirect {

    private static final Logger LOG = LoggerFactory.getLogger(TransportRedirect.class);

    private final MemberContext context;
    private final GroupState state;
    private final BooleanSupplier hasSponsor;
    private boolean opening;

    /** @param hasSponsor whether a member has accepted this node by now */
    public TransportRedirect(MemberContext context, GroupState state, BooleanSupplier hasSponsor) {
        this.context = context;
        this.state = state;
        this.hasSponsor = hasSponsor;
    }

    /** Whether this node has such a transport. */
    public boolean isPossible(String transport) {
        return context.modules().hasTransport(transport) && !context.modules().isTransportAway(transport);
    }

    /** Whether this node requires TLS, and has no open transport of this name with TLS. */
    boolean lacksRequiredTls(String transport) {
        Transport open = context.modules().openTransports().get(transport);
        return context.security().requiresTls() && (open == null || !open.verifiesNames());
    }

    /**
     * Redirects this node, unless it is a member by then. Opening a transport binds a port, so that is done on a worker
     * thread.
     */
    public void to(String transport, String why) {
        if (!opening) {
            opening = true;
            context.executors().workers().execute(() -> open(transport, why));
        }
    }

    /** Worker thread. */
    private void open(String transport, String why) {
        try {
            context.modules().transport(transport);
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
