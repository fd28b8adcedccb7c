package org.consort.aeron;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.links.CrashReport;
import org.consort.links.DialAttempt;
import org.consort.links.handshake.CrashReportCodec;
import org.consort.links.handshake.OutboundHandshake;
import org.consort.links.nio.AcceptedSocket;
import org.consort.links.nio.SocketGroupChannel;
import org.consort.links.transport.ChannelContext;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;

/** The Aeron channel of one group. It runs on one event loop, which polls the channel's links. */
final class AeronChannel extends SocketGroupChannel implements AeronLinkEventLoop.Part {

    private final TransportContext context;
    private final AeronLinkEventLoop loop;
    private final int dataPort;
    private final List<AeronInboundLink> incoming = new ArrayList<>();
    private final List<AeronOutboundLink> outgoing = new ArrayList<>();

    /** @param dataPort the UDP port that is advertised to other nodes for their data */
    AeronChannel(
            ChannelRequest request,
            ChannelHandler handler,
            AeronLinkEventLoop loop,
            ChannelContext shared,
            TransportContext context,
            int dataPort) {
        super(request, handler, loop, shared);
        this.context = context;
        this.loop = loop;
        this.dataPort = dataPort;
    }

    @Override
    protected void onOpening() {
        loop.add(this);
    }

    @Override
    protected List<Integer> requestExtension() {
        return List.of(context.settings().media().termBytes());
    }

    @Override
    protected DialAttempt dial(OutboundHandshake.Target target, DialAttempt.Outcome outcome) {
        return new AeronOutboundHandshake(context, loop, target, outgoing, outcome);
    }

    @Override
    protected Optional<byte[]> frameReport(CrashReport report) {
        return Optional.of(context.framing().request(CrashReportCodec.encode(report)));
    }

    @Override
    protected void onClosing() {
        incoming.stream().filter(AeronInboundLink::isBusy).toList().forEach(AeronInboundLink::dismiss);
    }

    @Override
    protected void onClosed() {
        incoming.forEach(AeronInboundLink::drop);
        loop.atEnd(() -> loop.remove(this));
    }

    @Override
    protected AeronInboundLink accept(AcceptedSocket accepted) {
        AeronInboundLink link =
                new AeronInboundLink(accepted, new AeronInboundLink.End(context, loop, request(), dataPort), this);
        incoming.add(link);
        link.begin();
        return link;
    }

    @Override
    public int doWork(long nowNanos) {
        int work = 0;
        boolean gone = false;
        for (int i = 0; i < incoming.size(); i++) {
            work += incoming.get(i).doWork(nowNanos);
            gone |= incoming.get(i).isGone();
        }
        for (int i = 0; i < outgoing.size(); i++) {
            work += outgoing.get(i).doWork(nowNanos);
            gone |= outgoing.get(i).isGone();
        }
        if (gone) {
            incoming.removeIf(AeronInboundLink::isGone);
            outgoing.removeIf(AeronOutboundLink::isGone);
        }
        if (work > 0) {
            scheduleBurstEnd();
        }
        return work;
    }

    @Override
    public boolean isBusy() {
        for (int i = 0; i < incoming.size(); i++) {
            if (incoming.get(i).isBusy()) {
                return true;
            }
        }
        for (int i = 0; i < outgoing.size(); i++) {
            if (outgoing.get(i).isBusy()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void driverLost(String why) {
        List.copyOf(incoming).forEach(link -> link.lose(why));
        List.copyOf(outgoing).forEach(link -> link.breakLink(why));
        scheduleBurstEnd();
    }
}
