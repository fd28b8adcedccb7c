package org.consort.aeron;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.CrashReport;
import org.consort.links.DialAttempt;
import org.consort.links.GroupChannel;
import org.consort.links.LinkSettings;
import org.consort.links.Rejection;
import org.consort.links.handshake.CrashReportCodec;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.handshake.OutboundHandshake;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;

/** The channel of one group, on one event loop, which polls the channel's links. */
final class AeronChannel extends GroupChannel implements AeronLinkEventLoop.Part {

    private final TransportContext context;
    private final EventLoops loops;
    private final AeronLinkEventLoop loop;
    private final Listening at;
    private final List<AeronInboundLink> incoming = new ArrayList<>();
    private final List<AeronOutboundLink> outgoing = new ArrayList<>();

    /**
     * Where the node listens.
     *
     * @param address the address that other nodes dial
     * @param dataPort the UDP port to which they are told to send
     */
    record Listening(String address, int dataPort) {}

    AeronChannel(
            ChannelRequest request,
            ChannelHandler handler,
            TransportContext context,
            EventLoops loops,
            AeronLinkEventLoop loop,
            Listening at) {
        super(
                request,
                handler,
                new ChannelContext(loop, context.settings().links(), context.counters(), context.channels()));
        this.context = context;
        this.loops = loops;
        this.loop = loop;
        this.at = at;
    }

    @Override
    protected void onOpening() {
        loop.add(this);
    }

    @Override
    protected void retireLoop() {
        loops.retire(loop);
    }

    @Override
    protected DialAttempt dial(String to, Optional<MemberId> expected, DialAttempt.Outcome outcome) {
        List<Integer> termBytes = expected.isEmpty()
                ? List.of()
                : List.of(context.settings().media().termBytes());
        HandshakeRequest request =
                new HandshakeRequest(request().group(), request().self(), at.address(), expected, termBytes);
        return new AeronOutboundHandshake(
                context,
                loop,
                new OutboundHandshake.Target(to, request, request().authenticator()),
                outgoing,
                outcome);
    }

    @Override
    protected byte[] frameReport(CrashReport report) {
        return context.framing().request(CrashReportCodec.encode(report));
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

    /** Passes on a checked request for a link. Callable from any thread. */
    void awaits(AeronInboundHandshake.CheckedRequest checkedRequest) {
        loop.execute(() -> admit(checkedRequest));
    }

    private void admit(AeronInboundHandshake.CheckedRequest checkedRequest) {
        ControlConnection control = checkedRequest.control();
        if (isClosed() || incoming.size() >= LinkSettings.LINKS_LIMIT) {
            context.counters().overLimit.increment();
            Rejection why = isClosed()
                    ? Rejection.late()
                    : Rejection.tooManyLinks(request().self());
            checkedRequest.answer(HandshakeResponse.refused(why));
            control.close();
            return;
        }
        try {
            AeronInboundLink link = new AeronInboundLink(
                    checkedRequest, new AeronInboundLink.End(context, loop, request(), at.dataPort()), this);
            control.attach(loop.selector(), link, SelectionKey.OP_READ);
            incoming.add(link);
            link.begin();
            proveOlderIncarnations(checkedRequest.request().from());
        } catch (IOException e) {
            // The connection broke on its way here: the dialling node will dial again.
            control.close();
        }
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
