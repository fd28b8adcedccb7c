package org.consort.links.handshake;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.CrashReport;
import org.consort.links.GroupChannel;
import org.consort.links.Rejection;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.transport.LinkAuthenticator;
import org.consort.spi.transport.LinkAuthenticator.Denied;
import org.jspecify.annotations.Nullable;

/**
 * The dialled side of the handshake, which runs on an accepted connection. It checks the request, authenticates the
 * dialling node, and then grants a link or closes the connection. It runs on the listener's thread, so that a busy
 * group does not delay the handshakes of other groups.
 *
 * @param <C> the transport's channels
 */
public abstract class InboundHandshake<C extends GroupChannel> {

    private final HandshakeContext<C> context;
    private final HandshakeFraming framing;
    private final String address;
    private @Nullable Challenged<C> challenged;
    private Optional<LinkAuthenticator.Accepted> exchange = Optional.empty();
    private boolean wasPadded;
    private boolean done;

    /**
     * A request whose sender has not been authenticated yet.
     *
     * @param body the body of the request, exactly as it was sent
     */
    private record Challenged<C>(HandshakeRequest request, byte[] body, C group, LinkAuthenticator.Accepted exchange) {}

    /**
     * Starts to wait for a request.
     *
     * @param address the remote address of the connection, for log messages
     */
    protected InboundHandshake(HandshakeContext<C> context, String address) {
        this.context = context;
        this.framing = context.framing();
        this.address = address;
    }

    // ---- Methods that the transport implements

    /** Sends a message. */
    protected abstract void send(byte[] message);

    /** Sends a message, and closes the connection after it. */
    protected abstract void sendLast(byte[] message);

    /** Closes the connection. */
    protected abstract void close();

    /**
     * Performs the transport's own check of a request, before the group is looked up. To reject the request, the method
     * calls {@link #refuse} and returns false.
     *
     * @throws MalformedException if the request's extension is invalid
     */
    protected abstract boolean check(HandshakeRequest request);

    /**
     * Passes the connection on to the group, which sends the response.
     *
     * @param exchange the exchange that has authenticated the dialling node; empty if the channel has no authenticator
     */
    protected abstract void link(C group, HandshakeRequest request, Optional<LinkAuthenticator.Accepted> exchange);

    /** Returns the maximum size of the body of a signed crash report, which is the largest of all messages. */
    protected int signedReportLimitBytes() {
        return CrashReportCodec.BODY_LIMIT_BYTES;
    }

    /**
     * Decodes a crash report.
     *
     * @throws Denied if the transport requires a signature, and the report has no valid one
     */
    protected CrashReport decodeReport(ByteReader body) throws Denied {
        return CrashReportCodec.decode(body);
    }

    // ---- Methods that the transport calls

    /** Returns true once the handshake has ended, because the connection was passed to its group or closed. */
    public final boolean isDone() {
        return done;
    }

    /**
     * Consumes the complete messages in the buffer. The caller must pass any remaining bytes again, together with the
     * bytes that arrive next.
     */
    public final void received(ByteBuffer in) {
        try {
            Optional<HandshakeFraming.Message> message = done ? Optional.empty() : next(in);
            if (message.isPresent()) {
                read(message.get(), in.hasRemaining());
            }
        } catch (Denied e) {
            denied(String.valueOf(e.getMessage()));
            refuse(Rejection.denied());
        } catch (MalformedException e) {
            invalid("connection closed: invalid handshake: " + e.getMessage());
            close();
        }
    }

    /** Handles the handshake timeout by closing the connection, unless the handshake is already done. */
    public final void timedOut() {
        if (!done) {
            context.counters().lateHandshakes.increment();
            abort("no handshake within " + context.handshakeMillis() + " ms");
        }
    }

    /** Closes the connection and logs why. */
    public final void abort(String why) {
        done = true;
        context.clientWarnings().warn("connection closed: " + why, address);
        close();
    }

    /**
     * Records that the other end has closed the connection.
     *
     * @param hasSent false if the other end sent nothing at all; the connection was then a probe, which does not count
     *     as an error
     */
    public final void disconnected(boolean hasSent) {
        if (!done && hasSent) {
            context.counters().badHandshakes.increment();
        }
        done = true;
    }

    /** Ends the handshake, because the other end can't be authenticated. Counts and logs this, but sends nothing. */
    protected final void denied(String why) {
        done = true;
        context.counters().deniedHandshakes.increment();
        context.clientWarnings().warn("connection denied: " + why, address);
    }

    /**
     * Ends the handshake, because the other end does not follow the protocol. Counts and logs this, but sends nothing.
     */
    protected final void invalid(String warning) {
        done = true;
        context.counters().badHandshakes.increment();
        context.clientWarnings().warn(warning, address);
    }

    /** Sends a refusal and closes the connection. */
    protected final void refuse(Rejection why) {
        done = true;
        context.counters().refusedHandshakes.increment();
        sendLast(HandshakeResponse.refused(why).encode(framing, exchange));
    }

    // ---- The steps of the handshake

    /** The next message other than padding; empty while it is incomplete. */
    private Optional<HandshakeFraming.Message> next(ByteBuffer in) {
        Optional<HandshakeFraming.Message> message = framing.nextRequest(in, limitBytes(HandshakeFraming.peekType(in)));
        if (message.isEmpty() || !isPadding(message.get().type())) {
            return message;
        }
        wasPadded = true;
        return next(in);
    }

    private int limitBytes(int type) {
        if (challenged != null) {
            return HandshakeFraming.PROOF_LIMIT_BYTES;
        }
        return switch (type) {
            case MessageType.NONE, MessageType.SIGNED_CRASH_REPORT -> signedReportLimitBytes();
            case MessageType.CRASH_REPORT -> CrashReportCodec.BODY_LIMIT_BYTES;
            default -> isPadding(type) ? HandshakePadding.BODY_LIMIT_BYTES : HandshakeFraming.REQUEST_LIMIT_BYTES;
        };
    }

    /** Returns true if a message of this type is to be skipped as padding. Only the first message may be padding. */
    private boolean isPadding(int type) {
        return type == MessageType.PADDING && !wasPadded && challenged == null;
    }

    private void read(HandshakeFraming.Message message, boolean isFollowed) throws Denied {
        boolean isReport =
                message.type() == MessageType.CRASH_REPORT || message.type() == MessageType.SIGNED_CRASH_REPORT;
        if (isReport && challenged == null) {
            report(message);
        } else if (message.major() != framing.major()) {
            refuse(Rejection.versions(framing.version(), message.version()));
        } else if (isFollowed) {
            throw new MalformedException("more bytes before the response");
        } else if (challenged == null) {
            request(message.body());
        } else {
            proof(challenged, message.body());
        }
    }

    /**
     * Handles a crash report. A response is sent only if the report was accepted, because the sender treats any
     * response as success.
     */
    private void report(HandshakeFraming.Message message) {
        done = true;
        try {
            if (message.major() == framing.major() && context.channels().accept(decodeReport(message.body()))) {
                sendLast(framing.response(new byte[] {MessageType.ACCEPTED}));
                return;
            }
            context.counters().refusedHandshakes.increment();
        } catch (Denied e) {
            denied("a crash report is not valid: " + e.getMessage());
        }
        close();
    }

    private void request(ByteReader body) throws Denied {
        byte[] asSent = HandshakeFields.rest(body.copy());
        HandshakeRequest request = HandshakeRequest.decode(body);
        if (!check(request)) {
            return;
        }
        Optional<C> group = context.channels().find(request.group());
        if (group.isEmpty()) {
            refuse(Rejection.unknownGroup(request.group()));
            return;
        }
        Optional<LinkAuthenticator> guard = group.get().request().authenticator();
        if (guard.isEmpty()) {
            respond(request, group.get());
            return;
        }
        LinkAuthenticator.Accepted begun = guard.get().accept(HandshakeFields.rest(body));
        challenged = new Challenged<>(request, asSent, group.get(), begun);
        byte[] challenge = begun.challenge();
        if (challenge.length == 0) {
            authenticate(challenged, new byte[0]);
        } else {
            send(framing.response(HandshakeFraming.body(MessageType.CHALLENGE, challenge)));
        }
    }

    private void proof(Challenged<C> who, ByteReader body) throws Denied {
        body.check(body.getByte() == MessageType.PROOF, "no answer to a challenge");
        authenticate(who, HandshakeFields.rest(body));
    }

    private void authenticate(Challenged<C> who, byte[] proof) throws Denied {
        who.exchange().checkProof(who.request().from(), who.body(), proof);
        exchange = Optional.of(who.exchange());
        respond(who.request(), who.group());
    }

    private void respond(HandshakeRequest request, C group) {
        done = true;
        MemberId self = group.request().self();
        Optional<Rejection> against = Rejection.checkIdentity(self, request.from(), request.expected());
        if (against.isPresent()) {
            refuse(against.get());
        } else if (request.isGreeting()) {
            sendLast(HandshakeResponse.accepted(self, List.of()).encode(framing, exchange));
        } else {
            link(group, request, exchange);
        }
    }
}
