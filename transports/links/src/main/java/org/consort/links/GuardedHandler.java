package org.consort.links;

import org.consort.MemberId;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.CrashEvidence;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A wrapper that protects the channel from the group's handler. Once the channel is closed, the handler is not called
 * any more. An exception from the handler is logged and counted, and does not break the link, which is still needed for
 * other frames.
 */
final class GuardedHandler implements ChannelHandler {

    private static final Logger LOG = PlainTextLogger.of(GuardedHandler.class);

    private final String group;
    private final ChannelHandler handler;
    private final TransportCounters counters;
    private boolean open = true;

    GuardedHandler(String group, ChannelHandler handler, TransportCounters counters) {
        this.group = group;
        this.handler = handler;
        this.counters = counters;
    }

    void mute() {
        open = false;
    }

    /**
     * Runs a task or a handler call, and catches every exception, so that a bug affects only its own group and not the
     * event loop.
     */
    void guard(Runnable call) {
        try {
            call.run();
        } catch (Exception | Error e) {
            failed(e);
        }
    }

    private void failed(Throwable bug) {
        counters.handlerErrors.increment();
        LOG.error("CONSORT-T202 group={}: its handler or a task threw an exception; the thread continues", group, bug);
    }

    private void call(Runnable call) {
        if (open) {
            guard(call);
        }
    }

    @Override
    public void opened(Channel channel) {
        call(() -> handler.opened(channel));
    }

    @Override
    public void linkUp(MemberId peer) {
        LOG.debug("group={} link to {} is up", group, peer);
        call(() -> handler.linkUp(peer));
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        LOG.debug("group={} link to {} broke: {}", group, peer, why);
        lost(peer, why, null, false);
    }

    @Override
    public void inboundUp(MemberId peer) {
        LOG.debug("group={} link from {} is up", group, peer);
        call(() -> handler.inboundUp(peer));
    }

    @Override
    public void inboundDown(MemberId peer, String why) {
        LOG.debug("group={} link from {} broke: {}", group, peer, why);
        lost(peer, why, null, true);
    }

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length) {
        if (!open) {
            return;
        }
        // This is the hot path, so it avoids allocating a lambda.
        try {
            handler.frame(from, slab, offset, length);
        } catch (Exception | Error e) {
            failed(e);
        }
    }

    @Override
    public void burstEnd() {
        if (!open) {
            return;
        }
        try {
            handler.burstEnd();
        } catch (Exception | Error e) {
            failed(e);
        }
    }

    @Override
    public void writable(MemberId peer) {
        call(() -> handler.writable(peer));
    }

    @Override
    public void crashed(MemberId peer, CrashEvidence evidence) {
        counters.evidence.increment();
        lost(peer, "", evidence, false);
    }

    @Override
    public void reported(MemberId peer, byte[] content) {
        counters.reports.increment();
        call(() -> handler.reported(peer, content));
    }

    /**
     * Forwards the handler calls that follow a crash. This method uses no lambda, because these calls often run for the
     * first time after a crash, and linking a lambda would delay the failover.
     */
    private void lost(MemberId peer, String why, @Nullable CrashEvidence evidence, boolean inbound) {
        if (!open) {
            return;
        }
        try {
            if (evidence != null) {
                handler.crashed(peer, evidence);
            } else if (inbound) {
                handler.inboundDown(peer, why);
            } else {
                handler.linkDown(peer, why);
            }
        } catch (Exception | Error e) {
            failed(e);
        }
    }

    @Override
    public void greeted(String address, MemberId peer) {
        call(() -> handler.greeted(address, peer));
    }

    @Override
    public void refused(String address, ConnectFailure refusal, String why) {
        call(() -> handler.refused(address, refusal, why));
    }

    @Override
    public void deadline(long nowNanos) {
        call(() -> handler.deadline(nowNanos));
    }

    @Override
    public void threadLost() {
        call(handler::threadLost);
    }
}
