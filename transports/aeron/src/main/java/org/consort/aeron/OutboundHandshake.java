package org.consort.aeron;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.links.BadInputException;
import org.consort.links.DialAttempt;
import org.consort.links.DialerProof;
import org.consort.links.Endpoint;
import org.consort.links.LinkEventLoop;
import org.consort.links.NetworkErrors;
import org.consort.links.OutboundLink;
import org.consort.links.Resolver;
import org.consort.spi.transport.ChannelHandler.Refusal;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;

/** One attempt to reach the node at an address: connect, send the handshake and read the response, all within one timeout. */
final class OutboundHandshake implements DialAttempt, ControlConnection.Listener {

    private final TransportContext context;
    private final AeronLinkEventLoop loop;
    private final List<AeronOutboundLink> turned;
    private final HandshakeRequest request;
    private final String address;
    private final DialerProof proof;
    private final Outcome outcome;
    private @Nullable ControlConnection control;
    private LinkEventLoop.@Nullable ScheduledTask timer;
    private boolean done;

    /**
     * What to dial.
     *
     * @param proof authenticates both ends, if the channel requires it
     * @param turned the list to which a link is added, so that the event loop polls it
     */
    record Target(HandshakeRequest request, String address, DialerProof proof, List<AeronOutboundLink> turned) {}

    /** Creates an attempt that is not started. */
    OutboundHandshake(TransportContext context, AeronLinkEventLoop loop, Target target, Outcome outcome) {
        this.context = context;
        this.loop = loop;
        this.turned = target.turned();
        this.request = target.request();
        this.address = target.address();
        this.proof = target.proof();
        this.outcome = outcome;
    }

    @Override
    public void start() {
        context.counters().dials.increment();
        int millis = context.settings().links().handshakeMillis();
        timer = loop.schedule(
                () -> fail(Refusal.SILENT, "no answer within " + millis + " ms"),
                TimeUnit.MILLISECONDS.toNanos(millis));
        Optional<Endpoint> endpoint = Endpoint.parse(address).filter(e -> e.port() > 0);
        if (endpoint.isEmpty()) {
            fail(Refusal.NO_ADDRESS, "'" + address + "' is no address; it must be host:port or [IPv6]:port");
            return;
        }
        if (!loop.client().isOpen()) {
            fail(Refusal.SILENT, "this node's own media driver is not running");
            return;
        }
        context.resolver()
                .resolve(endpoint.get(), loop, new Resolver.Answer(this::connect, why -> fail(Refusal.SILENT, why)));
    }

    @Override
    public void cancel() {
        end();
        if (control != null) {
            control.close();
        }
    }

    private void connect(InetSocketAddress to) {
        if (done) {
            return;
        }
        try {
            SocketChannel socket = SocketChannel.open();
            ControlConnection made = new ControlConnection(socket);
            control = made;
            boolean stands = socket.connect(to);
            made.attach(loop.selector(), this, stands ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT);
            if (stands) {
                connected();
            }
        } catch (IOException | UnresolvedAddressException | UnsupportedAddressTypeException e) {
            fail(NetworkErrors.refused(e) ? Refusal.NOBODY : Refusal.SILENT, NetworkErrors.describe(e));
        }
    }

    private void end() {
        done = true;
        if (timer != null) {
            timer.cancel();
        }
    }

    private void fail(Refusal refusal, String why) {
        fail(refusal, Optional.empty(), why);
    }

    private void fail(Refusal refusal, Optional<MemberId> who, String why) {
        if (!done) {
            cancel();
            outcome.failed(refusal, who, why);
        }
    }

    @Override
    public void connected() {
        ControlConnection dialled = control;
        if (done || dialled == null) {
            return;
        }
        try {
            if (dialled.socket().getLocalAddress().equals(dialled.socket().getRemoteAddress())) {
                // TCP lets a socket connect to itself if its local port happens to be the dialled one. That is possible
                // only when nobody listens.
                fail(Refusal.NOBODY, "nothing listens there");
                return;
            }
            ByteBuffer body = request.body().put(proof.opening());
            proof.said(HandshakeFraming.soFar(body));
            if (!dialled.send(HandshakeFraming.encode(WireFormat.HELLO_MAGIC, body))) {
                fail(Refusal.SILENT, "it takes no bytes");
            }
        } catch (IOException e) {
            fail(Refusal.SILENT, NetworkErrors.describe(e));
        }
    }

    @Override
    public void heard(ByteBuffer in) {
        try {
            Optional<HandshakeFraming.Message> whole =
                    HandshakeFraming.decode(WireFormat.ANSWER_MAGIC, WireFormat.PROOF_LIMIT, in);
            if (whole.isPresent() && !done) {
                answered(whole.get());
            }
        } catch (BadInputException e) {
            context.counters().badHandshakes.increment();
            fail(Refusal.INCOMPATIBLE, "the answering node sent " + e.why());
        } catch (LinkAuthenticator.Denied e) {
            context.counters().deniedHandshakes.increment();
            fail(Refusal.DENIED, "the answering node could not be authenticated: " + e.getMessage());
        }
    }

    private void answered(HandshakeFraming.Message message) throws BadInputException, LinkAuthenticator.Denied {
        if (message.major() != WireFormat.MAJOR) {
            fail(
                    Refusal.INCOMPATIBLE,
                    "it speaks wire version " + message.version() + ", this node " + WireFormat.VERSION);
            return;
        }
        ByteBuffer body = message.body();
        ControlConnection met = control;
        if (met != null && body.hasRemaining() && body.get(body.position()) == WireFormat.CHALLENGE) {
            body.get();
            met.send(HandshakeFraming.encode(
                    WireFormat.HELLO_MAGIC, WireFormat.PROOF, proof.prove(HandshakeFraming.rest(body))));
            return;
        }
        ByteBuffer fields = body.duplicate();
        HandshakeResponse response = HandshakeResponse.decode(body);
        Optional<MemberId> who = response.who();
        proof.check(who, HandshakeFraming.rest(fields.limit(body.position())), HandshakeFraming.rest(body));
        if (response.refusal().isPresent()) {
            fail(response.refusal().get(), who, response.why());
        } else if (who.isEmpty() || !request.expected().map(who.get()::equals).orElse(true)) {
            fail(Refusal.OTHER_MEMBER, who, "it is another member than the one dialled");
        } else if (met != null) {
            end();
            outcome.met(new Met(met, response.stream()), who.get());
        }
    }

    @Override
    public void broke(String why, boolean refused) {
        fail(
                refused ? Refusal.NOBODY : Refusal.SILENT,
                refused ? why : "it closed the connection without an answer: " + why);
    }

    /** The accepted control connection. It belongs to the owner of the attempt from now on. */
    private final class Met implements DialedConnection {
        private final ControlConnection met;
        private final HandshakeResponse.DataStream stream;

        Met(ControlConnection met, HandshakeResponse.DataStream stream) {
            this.met = met;
            this.stream = stream;
        }

        @Override
        public OutboundLink link(OutboundLink.Owner owner) {
            AeronOutboundLink made = new AeronOutboundLink(
                    met, new AeronOutboundLink.LinkContext(context, loop, stream, proof.exchange()), owner);
            turned.add(made);
            return made;
        }

        @Override
        public void part() {
            met.close();
        }
    }
}
