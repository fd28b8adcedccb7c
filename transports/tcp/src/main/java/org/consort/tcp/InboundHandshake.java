package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.consort.MemberId;
import org.consort.links.BadInputException;
import org.consort.links.CrashReport;
import org.consort.links.Rejection;
import org.consort.spi.transport.ChannelHandler.Refusal;
import org.consort.spi.transport.LinkAuthenticator;
import org.jspecify.annotations.Nullable;

/**
 * Reads the handshake of an accepted connection, within a timeout, and then moves the connection to its group's event
 * loop, or refuses it. Runs on the listener's event loop, so that a busy group does not delay the answers to others.
 */
final class InboundHandshake extends ChannelInboundHandlerAdapter {

    private AcceptedConnection accepted;
    private final ByteBuf received = Unpooled.buffer(256, WireFormat.HEADER_BYTES + SignedCrashReport.BODY_LIMIT_BYTES);
    private final Runnable passed;
    private @Nullable Future<?> timer;
    private @Nullable Challenged challenged;
    private boolean wasPadded;
    private boolean done;

    /**
     * A request whose sender has not been authenticated yet.
     *
     * @param body the body of the request, exactly as it was sent
     */
    private record Challenged(
            HandshakeRequest request, byte[] body, TcpChannel group, LinkAuthenticator.Accepted exchange) {}

    InboundHandshake(AcceptedConnection accepted, Runnable passed) {
        this.accepted = accepted;
        this.passed = passed;
    }

    /** Sends a refusal and closes the connection. */
    static void refuse(AcceptedConnection accepted, Rejection why) {
        accepted.context().counters().refusedHandshakes.increment();
        accepted.channel()
                .writeAndFlush(accepted.encode(HandshakeResponse.refused(why)))
                .addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        int millis = accepted.context().settings().links().handshakeMillis();
        timer = context.executor().schedule(() -> late(context, millis), millis, TimeUnit.MILLISECONDS);
    }

    private void late(ChannelHandlerContext context, int millis) {
        if (!done) {
            done = true;
            accepted.context().counters().lateHandshakes.increment();
            accepted.context()
                    .clientWarnings()
                    .warn(
                            "connection closed: no handshake within " + millis + " ms",
                            context.channel().remoteAddress());
            context.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (!done) {
                read(in);
            }
        } catch (LinkAuthenticator.Denied e) {
            deny(String.valueOf(e.getMessage()));
            refuse(accepted, Rejection.denied());
        } catch (BadInputException e) {
            finish();
            accepted.context().counters().badHandshakes.increment();
            accepted.context()
                    .clientWarnings()
                    .warn(
                            "connection closed: it sent " + e.why(),
                            context.channel().remoteAddress());
            context.close();
        } finally {
            in.release();
        }
    }

    /** Handles a TLS handshake that failed. If the connection closed in the middle of it, {@link #channelInactive} counts it. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!done
                && event instanceof SslHandshakeCompletionEvent shaken
                && !shaken.isSuccess()
                && !(shaken.cause() instanceof ClosedChannelException)) {
            deny(TlsFailure.of(shaken.cause()).why());
        }
    }

    private void deny(String why) {
        finish();
        accepted.context().counters().deniedHandshakes.increment();
        accepted.context()
                .clientWarnings()
                .warn("connection denied: " + why, accepted.channel().remoteAddress());
    }

    /** One end uses TLS, and the other does not. */
    private void misunderstood(String why) {
        finish();
        accepted.context().counters().badHandshakes.increment();
        accepted.context()
                .clientWarnings()
                .warn(
                        "connection refused: " + why + ": " + TlsFailure.REMEDY,
                        accepted.channel().remoteAddress());
        refuse(accepted, new Rejection(Refusal.INCOMPATIBLE, Optional.empty(), why + ": " + TlsFailure.REMEDY));
    }

    private void read(ByteBuf in) throws BadInputException, LinkAuthenticator.Denied {
        if (TlsDetector.isTls(in) && !received.isReadable()) {
            misunderstood("the dialling node speaks TLS, and the dialled one does not");
            return;
        }
        Optional<HandshakeFraming.Message> whole = nextMessage(in);
        if (whole.isEmpty()) {
            return;
        }
        if (isReport(whole.get().body())) {
            report(whole.get());
            return;
        }
        if (whole.get().major() != WireFormat.MAJOR) {
            finish();
            refuse(accepted, Rejection.versions(WireFormat.VERSION, whole.get().version()));
            return;
        }
        ByteBuf body = whole.get().body();
        if (received.isReadable() || in.isReadable()) {
            throw new BadInputException("more than a handshake before it was answered");
        }
        if (challenged == null) {
            byte[] all = ByteBufUtil.getBytes(body);
            HandshakeRequest request = HandshakeRequest.decode(body);
            find(request, all, HandshakeFraming.rest(body));
        } else {
            prove(challenged, body);
        }
        received.clear();
    }

    /** The next message other than padding; empty while it is incomplete. */
    private Optional<HandshakeFraming.Message> nextMessage(ByteBuf in) throws BadInputException {
        received.writeBytes(in, Math.min(in.readableBytes(), received.maxWritableBytes()));
        Optional<HandshakeFraming.Message> whole =
                HandshakeFraming.decode(WireFormat.HELLO_MAGIC, bodyLimit(), received);
        if (whole.isEmpty() || !isPadding(whole.get().body())) {
            return whole;
        }
        wasPadded = true;
        received.discardReadBytes();
        return nextMessage(in);
    }

    /** The longest body of the message that is being received. Only padding and a crash report can be longer than a request. */
    private int bodyLimit() {
        if (challenged != null) {
            return WireFormat.PROOF_LIMIT;
        }
        ByteBuf body = received.slice().skipBytes(Math.min(received.readableBytes(), WireFormat.HEADER_BYTES));
        if (!body.isReadable() || SignedCrashReport.isPurpose(body.getByte(body.readerIndex()))) {
            return SignedCrashReport.BODY_LIMIT_BYTES;
        }
        if (isPadding(body)) {
            return HandshakePadding.BODY_LIMIT_BYTES;
        }
        return isReport(body) ? CrashReport.BODY_LIMIT_BYTES : WireFormat.BODY_LIMIT;
    }

    /** Only the first message may be padding. */
    private boolean isPadding(ByteBuf body) {
        return !wasPadded && challenged == null && HandshakePadding.is(body);
    }

    private boolean isReport(ByteBuf body) {
        if (challenged != null || !body.isReadable()) {
            return false;
        }
        byte purpose = body.getByte(body.readerIndex());
        return CrashReport.isPurpose(purpose) || SignedCrashReport.isPurpose(purpose);
    }

    /** Answers a crash report only if it was accepted: its sender takes any answer for a yes. */
    private void report(HandshakeFraming.Message message) throws BadInputException {
        boolean taken;
        try {
            taken = message.major() == WireFormat.MAJOR
                    && accepted.context().channels().accept(decodeReport(message.body()));
        } catch (LinkAuthenticator.Denied e) {
            deny("a crash report is not valid: " + e.getMessage());
            accepted.channel().close();
            return;
        }
        finish();
        if (taken) {
            accepted.channel()
                    .writeAndFlush(HandshakeFraming.encode(WireFormat.ANSWER_MAGIC, WireFormat.ACCEPTED, new byte[0]))
                    .addListener(ChannelFutureListener.CLOSE);
        } else {
            accepted.context().counters().refusedHandshakes.increment();
            accepted.channel().close();
        }
    }

    /** The sender is no node, so it does not use TLS. Where nodes do, the member that has ended must have signed the report. */
    private CrashReport decodeReport(ByteBuf body) throws BadInputException, LinkAuthenticator.Denied {
        Optional<Tls> tls = accepted.context().tls();
        return tls.isPresent()
                ? SignedCrashReport.verify(tls.get().identity(), body)
                : CrashReport.decode(body.nioBuffer());
    }

    private void find(HandshakeRequest request, byte[] body, byte[] opening) throws LinkAuthenticator.Denied {
        if (accepted.context().tls().isPresent()
                && !isNamed(request, accepted.context().tls().get())) {
            return;
        }
        Optional<TcpChannel> group = accepted.context().channels().find(request.group());
        if (group.isEmpty()) {
            finish();
            refuse(accepted, accepted.context().channels().unknown(request.group()));
            return;
        }
        Optional<LinkAuthenticator> guard = group.get().request().guard();
        if (guard.isEmpty()) {
            answer(request, group.get());
            return;
        }
        LinkAuthenticator.Accepted exchange = guard.get().accept(opening);
        challenged = new Challenged(request, body, group.get(), exchange);
        accepted.channel()
                .writeAndFlush(
                        HandshakeFraming.encode(WireFormat.ANSWER_MAGIC, WireFormat.CHALLENGE, exchange.challenge()));
    }

    /**
     * Whether the connection's certificate belongs to the member that sent the request. If it does not, the answer
     * tells nothing about the group, not even whether this node is in it.
     */
    private boolean isNamed(HandshakeRequest request, Tls tls) {
        if (accepted.channel().pipeline().get(SslHandler.class) == null) {
            misunderstood("the dialled node speaks TLS only, and the dialling one does not");
            return false;
        }
        try {
            tls.check(accepted.channel(), request.from());
            return true;
        } catch (LinkAuthenticator.Denied e) {
            deny(String.valueOf(e.getMessage()));
            String why = "the certificate of the dialling node is not that of '"
                    + request.from().name() + "'";
            refuse(accepted, new Rejection(Refusal.DENIED, Optional.empty(), why));
            return false;
        }
    }

    private void prove(Challenged who, ByteBuf body) throws BadInputException, LinkAuthenticator.Denied {
        if (HandshakeFields.octet(body) != WireFormat.PROOF) {
            throw new BadInputException("no answer to a challenge");
        }
        who.exchange().proven(who.request().from(), who.body(), HandshakeFraming.rest(body));
        accepted = accepted.proven(who.exchange());
        answer(who.request(), who.group());
    }

    /** Called once for each connection, however it ends. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        passed.run();
    }

    private void finish() {
        done = true;
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void answer(HandshakeRequest request, TcpChannel group) {
        finish();
        MemberId self = group.request().self();
        Optional<Rejection> against = Rejection.judge(self, request.from(), request.expected());
        if (against.isPresent()) {
            refuse(accepted, against.get());
        } else if (request.greet()) {
            accepted.channel()
                    .writeAndFlush(accepted.encode(HandshakeResponse.accepted(self)))
                    .addListener(ChannelFutureListener.CLOSE);
        } else {
            move(group, request);
        }
    }

    /** Moves the connection from the listener's event loop to the group's. Nothing is read in between: the peer waits for its answer. */
    private void move(TcpChannel group, HandshakeRequest request) {
        Channel channel = accepted.channel();
        channel.config().setAutoRead(false);
        channel.pipeline().remove(this);
        if (channel.pipeline().get(LingeringClose.class) != null) {
            channel.pipeline().remove(LingeringClose.class);
        }
        channel.deregister().addListener(left -> {
            if (!left.isSuccess()) {
                channel.unsafe().closeForcibly();
                return;
            }
            group.events().register(channel).addListener(arrived -> {
                if (arrived.isSuccess()) {
                    group.admit(accepted, request);
                } else {
                    channel.unsafe().closeForcibly();
                }
            });
        });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (!done) {
            finish();
            accepted.context().counters().badHandshakes.increment();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
