package org.consort.aeron;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.BadInputException;
import org.consort.links.CrashReport;
import org.consort.links.HandshakeFields;
import org.consort.links.Rejection;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;

/**
 * The handshake of an accepted connection. Reads it, and then passes the connection on to its group's event loop, or
 * refuses it. Runs on the listener's thread, so that a busy group does not delay the answers to others.
 */
final class InboundHandshake implements ControlConnection.Listener {

    /**
     * A request for a link that was checked, on its way to the group's event loop.
     *
     * @param address the address from which it was dialled, for messages
     * @param exchange the exchange that authenticated the dialling node; empty if that is not needed
     */
    record CheckedRequest(
            ControlConnection control,
            HandshakeRequest request,
            String address,
            Optional<LinkAuthenticator.Accepted> exchange) {
        /** Sends a response to the request. */
        void answer(HandshakeResponse response) {
            control.send(response.encode(exchange));
        }
    }

    /**
     * A request whose sender has not been authenticated yet.
     *
     * @param body the body of the request, exactly as it was sent
     */
    private record Challenged(
            HandshakeRequest request, byte[] body, AeronChannel group, LinkAuthenticator.Accepted exchange) {}

    private final ControlConnection control;
    private final TransportContext context;
    private final String address;
    private final long deadlineNanos;
    private @Nullable Challenged challenged;
    private Optional<LinkAuthenticator.Accepted> exchange = Optional.empty();
    private boolean done;
    private Runnable onward = () -> {};

    InboundHandshake(ControlConnection control, TransportContext context, String address) {
        this.control = control;
        this.context = context;
        this.address = address;
        this.deadlineNanos = System.nanoTime() + context.handshakeNanos();
    }

    /** True once the connection can be passed on, or was closed. */
    boolean isDone() {
        return done;
    }

    /**
     * Passes the connection on to its group, if it was accepted. Must not be called while the connection is being read:
     * from then on another thread reads it.
     */
    void goOn() {
        onward.run();
    }

    /** Closes the connection if the handshake took too long. */
    void judge(long nowNanos) {
        if (!done && nowNanos - deadlineNanos > 0) {
            context.counters().lateHandshakes.increment();
            context.clientWarnings().warn("connection closed: no handshake in time", address);
            leave();
        }
    }

    /** Closes the connection, since too many have an incomplete handshake. */
    void makeRoom() {
        context.counters().overLimit.increment();
        context.clientWarnings().warn("connection closed: too many handshakes in progress", address);
        leave();
    }

    /** Closes the connection. */
    void leave() {
        done = true;
        control.close();
    }

    @Override
    public void connected() {
        throw new IllegalStateException("an accepted connection connects");
    }

    @Override
    public void heard(ByteBuffer in) {
        try {
            Optional<HandshakeFraming.Message> whole =
                    HandshakeFraming.decode(WireFormat.HELLO_MAGIC, bodyLimit(in), in);
            if (whole.isPresent()) {
                read(whole.get(), in.hasRemaining());
            }
        } catch (LinkAuthenticator.Denied e) {
            context.counters().deniedHandshakes.increment();
            context.clientWarnings().warn("connection denied: " + e.getMessage(), address);
            refuse(Rejection.denied());
        } catch (BadInputException e) {
            context.counters().badHandshakes.increment();
            context.clientWarnings().warn("connection closed: it sent " + e.why(), address);
            leave();
        }
    }

    private void read(HandshakeFraming.Message message, boolean more)
            throws BadInputException, LinkAuthenticator.Denied {
        if (isReport(message.body())) {
            report(message);
            return;
        }
        if (message.major() != WireFormat.MAJOR) {
            refuse(Rejection.versions(WireFormat.VERSION, message.version()));
            return;
        }
        if (more) {
            throw new BadInputException("more than a handshake before it was answered");
        }
        ByteBuffer body = message.body();
        if (challenged == null) {
            byte[] all = HandshakeFraming.rest(body.duplicate());
            HandshakeRequest request = HandshakeRequest.decode(body);
            find(request, all, HandshakeFraming.rest(body));
        } else {
            prove(challenged, body);
        }
    }

    /** The longest body of the message that is being received. Only a crash report can be longer than a request. */
    private int bodyLimit(ByteBuffer in) {
        if (challenged != null) {
            return WireFormat.PROOF_LIMIT;
        }
        int header = Math.min(in.remaining(), WireFormat.HEADER_BYTES);
        ByteBuffer body = in.slice(in.position() + header, in.remaining() - header);
        return !body.hasRemaining() || isReport(body) ? CrashReport.BODY_LIMIT_BYTES : WireFormat.BODY_LIMIT;
    }

    private boolean isReport(ByteBuffer body) {
        return challenged == null && body.hasRemaining() && CrashReport.isPurpose(body.get(body.position()));
    }

    /** Answers a crash report only if it was accepted: its sender takes any answer for a yes. */
    private void report(HandshakeFraming.Message message) throws BadInputException {
        if (message.major() == WireFormat.MAJOR && context.channels().accept(CrashReport.decode(message.body()))) {
            control.send(HandshakeFraming.encode(WireFormat.ANSWER_MAGIC, WireFormat.ACCEPTED, new byte[0]));
        } else {
            context.counters().refusedHandshakes.increment();
        }
        leave();
    }

    private void find(HandshakeRequest request, byte[] body, byte[] opening) throws LinkAuthenticator.Denied {
        Optional<AeronChannel> group = context.channels().find(request.group());
        if (group.isEmpty()) {
            refuse(context.channels().unknown(request.group()));
            return;
        }
        Optional<LinkAuthenticator> guard = group.get().request().guard();
        if (guard.isEmpty()) {
            answer(request, group.get());
            return;
        }
        LinkAuthenticator.Accepted begun = guard.get().accept(opening);
        challenged = new Challenged(request, body, group.get(), begun);
        control.send(HandshakeFraming.encode(WireFormat.ANSWER_MAGIC, WireFormat.CHALLENGE, begun.challenge()));
    }

    private void prove(Challenged who, ByteBuffer body) throws BadInputException, LinkAuthenticator.Denied {
        if (HandshakeFields.octet(body) != WireFormat.PROOF) {
            throw new BadInputException("no answer to a challenge");
        }
        who.exchange().proven(who.request().from(), who.body(), HandshakeFraming.rest(body));
        exchange = Optional.of(who.exchange());
        answer(who.request(), who.group());
    }

    private void answer(HandshakeRequest request, AeronChannel group) {
        MemberId self = group.request().self();
        Optional<Rejection> against = Rejection.judge(self, request.from(), request.expected());
        if (against.isPresent()) {
            refuse(against.get());
        } else if (request.greet()) {
            control.send(HandshakeResponse.accepted(self, HandshakeResponse.DataStream.NONE)
                    .encode(exchange));
            leave();
        } else {
            done = true;
            onward = () -> {
                control.detach();
                group.awaits(new CheckedRequest(control, request, address, exchange));
            };
        }
    }

    private void refuse(Rejection why) {
        context.counters().refusedHandshakes.increment();
        control.send(HandshakeResponse.refused(why).encode(exchange));
        leave();
    }

    @Override
    public void broke(String why, boolean refused) {
        context.counters().badHandshakes.increment();
        leave();
    }
}
