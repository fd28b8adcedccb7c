package org.consort.host;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the next incarnation of this node look for the group on another transport, once that is open. A member, or this node's log, has
 * said that the group runs there. Group's thread.
 */
final class TransportRedirect {

    private static final Logger LOG = LoggerFactory.getLogger(TransportRedirect.class);

    private final LocalMember local;
    private boolean opening;

    TransportRedirect(LocalMember local) {
        this.local = local;
    }

    /** Whether this node has such a transport. */
    boolean isPossible(String transport) {
        return local.host.modules().hasTransport(transport);
    }

    /** Redirects this node, unless it is a member by then. Opening a transport binds a port, so that is done on a worker thread. */
    void to(String transport, String why) {
        if (!opening) {
            opening = true;
            local.host.executors().workers().execute(() -> open(transport, why));
        }
    }

    /** Worker thread. */
    private void open(String transport, String why) {
        try {
            local.host.modules().transport(transport);
            local.execute(() -> opened(transport, why));
        } catch (RuntimeException e) {
            LOG.warn("CONSORT-H707 group={} transport={} can't be opened: {}", local.name(), transport, e.getMessage());
            local.execute(() -> opening = false);
        }
    }

    private void opened(String transport, String why) {
        opening = false;
        if (local.phase() == LocalMember.Phase.JOINING
                && local.joiner.receiver().isEmpty()) {
            local.host.group().runsOn(transport);
            local.host.group().notes.moves();
            local.finish(
                    LocalMember.End.MOVED,
                    why + "; this node looks for the group on '" + transport + "' now, not on '"
                            + local.paths.main().transport + "'");
        }
    }
}
