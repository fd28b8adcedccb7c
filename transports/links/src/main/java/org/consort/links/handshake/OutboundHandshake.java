package org.consort.links.handshake;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.links.DialAttempt;
import org.consort.links.Endpoint;
import org.consort.links.LinkEventLoop;
import org.consort.links.NetworkErrors;
import org.consort.links.Resolver;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.LinkAuthenticator;
import org.consort.spi.transport.LinkAuthenticator.Denied;
import org.jspecify.annotations.Nullable;

/**
 * The dialling side of the handshake, which makes one attempt to reach the node at an address. It connects, sends the
 * request and reads the response, all within one timeout. Runs on the group's event loop.
 */
public abstract class OutboundHandshake implements DialAttempt {

    /**
     * The target of the attempt.
     *
     * @param guard authenticates both ends; empty if the channel has no authenticator
     */
    public record Target(String address, HandshakeRequest request, Optional<LinkAuthenticator> guard) {}

    private final HandshakeContext<?> context;
    private final HandshakeFraming framing;
    private final LinkEventLoop loop;
    private final String address;
    private final HandshakeRequest request;
    private final Optional<LinkAuthenticator.Dialled> exchange;
    private final Outcome outcome;
    private byte[] requestAsSent = new byte[0];
    private LinkEventLoop.@Nullable ScheduledTask timer;
    private @Nullable InetSocketAddress known;
    private boolean isPadded;
    private boolean done;

    /** Creates a connection attempt, without starting it. */
    protected OutboundHandshake(HandshakeContext<?> context, LinkEventLoop loop, Target target, Outcome outcome) {
        this.context = context;
        this.framing = context.framing();
        this.loop = loop;
        this.address = target.address();
        this.request = target.request();
        this.exchange = target.guard().map(LinkAuthenticator::dial);
        this.outcome = outcome;
    }

    // ---- Methods that the transport implements

    /**
     * Starts to connect. The transport must then call {@link #established} followed by {@link #sendRequest}, or else
     * call {@link #fail}.
     */
    protected abstract void connect(SocketAddress to);

    /** Sends a message. */
    protected abstract void send(byte[] message);

    /** Closes the connection, if there is one. */
    protected abstract void close();

    /**
     * Performs the transport's own check of a response.
     *
     * @throws Denied if the response is not from the member that it names
     * @throws MalformedException if its extension is invalid
     */
    protected abstract void check(HandshakeResponse response) throws Denied;

    /**
     * Hands over the connection after the other end has accepted the handshake.
     *
     * @param rest the bytes that were received after the response
     */
    protected abstract DialedConnection accepted(HandshakeResponse response, ByteBuffer rest);

    // ---- The steps of the handshake

    @Override
    public final DialAttempt at(InetSocketAddress resolved) {
        known = resolved;
        return this;
    }

    @Override
    public final void start() {
        context.counters().dials.increment();
        timer = loop.schedule(this::timedOut, TimeUnit.MILLISECONDS.toNanos(context.handshakeMillis()));
        if (known != null) {
            resolved(known);
        } else {
            lookUp(address);
        }
    }

    /**
     * Finds the socket address, and then calls {@link #connect} or {@link #fail}. Override it if the transport's
     * addresses are not {@code host:port}.
     */
    protected void lookUp(String address) {
        Optional<Endpoint> endpoint = Endpoint.parse(address).filter(e -> e.port() > 0);
        if (endpoint.isEmpty()) {
            fail(
                    ConnectFailure.NO_ADDRESS,
                    "'" + address + "' is not a valid address; it must be host:port or [IPv6]:port");
            return;
        }
        context.resolver()
                .resolve(
                        endpoint.get(),
                        loop,
                        new Resolver.Answer(this::resolved, why -> fail(ConnectFailure.SILENT, why)));
    }

    private void resolved(InetSocketAddress to) {
        if (!done) {
            outcome.connecting(to);
            connect(to);
        }
    }

    /**
     * Must be called when the socket is connected, before anything is sent. Returns false if the attempt ends here.
     *
     * <p>The attempt fails if the socket is connected to itself. TCP allows such a connection if the local port happens
     * to be the dialled port, which is possible only when nothing listens on that port.
     */
    protected final boolean established(SocketAddress local, SocketAddress remote) {
        if (local.equals(remote)) {
            fail(ConnectFailure.NOBODY, "nothing is listening there");
        } else if (!done) {
            outcome.connected();
        }
        return !done;
    }

    /**
     * Sends the request. {@link HandshakePadding} precedes a request for a link.
     *
     * @param paddedLimitBytes the maximum combined size of the padding and the request
     */
    protected final void sendRequest(SocketAddress local, int paddedLimitBytes) {
        ByteWriter body = request.encode();
        exchange.ifPresent(begun -> body.putRaw(begun.opening()));
        requestAsSent = body.toBytes();
        ByteWriter messages = new ByteWriter();
        if (!request.isGreeting() && local instanceof InetSocketAddress socket) {
            int room = paddedLimitBytes - requestAsSent.length - 2 * HandshakeFraming.HEADER_BYTES;
            Optional<byte[]> padding = HandshakePadding.from(socket.getAddress(), room);
            padding.ifPresent(zeros -> messages.putRaw(framing.request(zeros)));
            isPadded = padding.isPresent();
        }
        send(messages.putRaw(framing.request(requestAsSent)).toBytes());
    }

    /**
     * Consumes the next message in the buffer, if it is complete. The caller must pass any remaining bytes again,
     * together with the bytes that arrive next.
     */
    protected final void received(ByteBuffer in) {
        try {
            Optional<HandshakeFraming.Message> message = done ? Optional.empty() : framing.nextResponse(in);
            if (message.isPresent()) {
                read(message.get(), in);
            }
        } catch (MalformedException e) {
            context.counters().badHandshakes.increment();
            fail(ConnectFailure.INCOMPATIBLE, "the answering node sent an invalid handshake: " + e.getMessage());
        } catch (Denied e) {
            context.counters().deniedHandshakes.increment();
            fail(ConnectFailure.DENIED, "the answering node could not be authenticated: " + e.getMessage());
        }
    }

    private void read(HandshakeFraming.Message message, ByteBuffer rest) throws Denied {
        if (message.major() != framing.major()) {
            fail(
                    ConnectFailure.INCOMPATIBLE,
                    "it uses wire version " + message.version() + ", but this node uses " + framing.version());
        } else if (message.type() == MessageType.CHALLENGE) {
            challenge(message.body());
        } else {
            response(message.body(), rest);
        }
    }

    private void challenge(ByteReader body) throws Denied {
        body.skip(1);
        byte[] proof = exchange.orElseThrow(() -> new Denied("it protects the group, and this node does not"))
                .proof(requestAsSent, HandshakeFields.rest(body));
        send(framing.request(HandshakeFraming.body(MessageType.PROOF, proof)));
    }

    private void response(ByteReader body, ByteBuffer rest) throws Denied {
        ByteReader start = body.copy();
        HandshakeResponse response = HandshakeResponse.decode(body);
        check(response);
        Optional<MemberId> who = response.who();
        // A response that names no member contains no confirmation, so it can't be authenticated.
        if (exchange.isPresent() && who.isPresent()) {
            byte[] fields = start.getRaw(body.position() - start.position());
            exchange.get().checkConfirmation(who.get(), fields, HandshakeFields.rest(body));
        }
        if (response.refusal().isPresent()) {
            fail(response.refusal().get(), who, response.why());
        } else if (who.isEmpty() || !request.expected().map(who.get()::equals).orElse(true)) {
            fail(ConnectFailure.OTHER_MEMBER, who, "it is not the expected member");
        } else {
            end();
            outcome.onAccepted(accepted(response, rest), who.get());
        }
    }

    // ---- The end of the handshake

    /**
     * The exchange that has authenticated both ends. It must be notified when the link is up. Empty if the channel has
     * no authenticator.
     */
    protected final Optional<LinkAuthenticator.Dialled> exchange() {
        return exchange;
    }

    /** True once the attempt has succeeded, has failed or was cancelled. */
    protected final boolean isDone() {
        return done;
    }

    private void timedOut() {
        String hint = isPadded
                ? " after it had connected: the node hangs, or the network drops large packets (check the MTU)"
                : "";
        fail(ConnectFailure.SILENT, "no answer within " + context.handshakeMillis() + " ms" + hint);
    }

    /** Closes the connection and reports the failure, unless the attempt is done. */
    protected final void fail(ConnectFailure refusal, String why) {
        fail(refusal, Optional.empty(), why);
    }

    private void fail(ConnectFailure refusal, Optional<MemberId> who, String why) {
        if (!done) {
            cancel();
            outcome.failed(refusal, who, NetworkErrors.printable(why));
        }
    }

    @Override
    public final void cancel() {
        end();
        close();
    }

    private void end() {
        done = true;
        if (timer != null) {
            timer.cancel();
        }
    }
}
