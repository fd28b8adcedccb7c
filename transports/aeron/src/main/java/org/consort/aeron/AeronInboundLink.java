package org.consort.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.consort.links.NetworkErrors;
import org.consort.links.ProgressReporter;
import org.consort.links.Rejection;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.nio.AcceptedSocket;
import org.consort.links.nio.SocketInboundLink;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.ChannelRequest;
import org.jspecify.annotations.Nullable;

/**
 * The receiving end of an Aeron link from another member. It reassembles the received data into frames. The link is up
 * once the dialling node's data stream has arrived.
 */
final class AeronInboundLink extends SocketInboundLink {

    /** The maximum number of messages in a row before other links are served. */
    private static final int MESSAGES_PER_TURN = 32;
    /**
     * The link ends when no data has arrived for this long after the control connection broke. Until then, data may
     * still be in transit.
     */
    private static final long DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long SLOW_DRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    /**
     * How long a gap in the data may persist before the link is closed. Data that was merely lost is retransmitted
     * within milliseconds.
     */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The number of handshake timeouts for which this end waits for the dialling node's data: one for each step that
     * the dialling node takes, and one more as a margin. If the dialling node gives up, the control connection breaks,
     * so this timeout matters only if that node hangs.
     */
    private static final int STEPS_OF_DIALLER = 3;

    private enum State {
        OPENING,
        WAITING,
        UP,
        DRAINING,
        LEAVING,
        GONE
    }

    /**
     * The context of the local end of the link.
     *
     * @param dataPort the UDP port at which the link's data arrives
     */
    record End(TransportContext context, AeronLinkEventLoop loop, ChannelRequest request, int dataPort) {}

    private final AcceptedSocket accepted;
    private final TransportContext context;
    private final AeronLinkEventLoop loop;
    private final Owner owner;
    private final ChannelRequest request;
    private final ReceiveBuffer receiveBuffer;
    private final FragmentHandler append = this::append;
    private final DataStream stream;
    private final ProgressReporter progress;
    private State state = State.OPENING;
    private long registration;
    private @Nullable Subscription subscription;
    private @Nullable Image image;
    private long deadlineNanos;
    private long dataAtNanos;
    private int arrivedCounter;
    private long gapAt = Long.MIN_VALUE;
    private long gapSinceNanos;
    private String why = "closed by the peer";
    private boolean bad;
    private long reads;
    private Runnable whenClosed = () -> {};

    AeronInboundLink(AcceptedSocket accepted, End end, Owner owner) {
        super(accepted);
        this.accepted = accepted;
        this.loop = end.loop();
        this.context = end.context();
        this.request = end.request();
        this.owner = owner;
        this.receiveBuffer = new ReceiveBuffer(context.buffers());
        this.progress = new ProgressReporter(loop, this::reportProgress);
        ThreadLocalRandom random = ThreadLocalRandom.current();
        this.stream = new DataStream(
                end.dataPort(), random.nextInt(2, Integer.MAX_VALUE), random.nextInt(2, Integer.MAX_VALUE));
    }

    @Override
    public long reads() {
        return reads;
    }

    boolean isGone() {
        return state == State.GONE;
    }

    /**
     * Returns true while the link needs polling, because it is opening or draining, and the peer sends no wake-up byte
     * for that progress.
     */
    boolean isBusy() {
        return state == State.OPENING || state == State.WAITING || state == State.DRAINING;
    }

    @Override
    public void releaseSlabs() {
        receiveBuffer.releaseSlabs();
    }

    /** Opens the data stream, or refuses the link. */
    void begin() {
        deadlineNanos = System.nanoTime() + context.handshakeNanos();
        Optional<String> lacking = context.driver().spaceShortage(1, TcpListener.termBytes(accepted.request()));
        if (lacking.isPresent()) {
            refuse("there is no room for another link: " + lacking.get());
            return;
        }
        try {
            registration = loop.client().receive(stream);
        } catch (AeronException e) {
            refuse(NetworkErrors.describe(e));
        }
    }

    private void refuse(String reason) {
        context.clientWarnings().warn("link from " + from() + " refused: " + reason, accepted.address());
        context.counters().refusedHandshakes.increment();
        Rejection no = new Rejection(ConnectFailure.SILENT, Optional.of(request.self()), reason);
        accepted.answer(HandshakeResponse.refused(no));
        end();
    }

    /**
     * Closes a link that is not up yet at this end. The link may already be up at the dialling end, so that end is sent
     * a goodbye. Otherwise it would take the subsequent closing of the port as evidence of a crash.
     */
    void dismiss() {
        if (state == State.WAITING) {
            connection.send(WireFormat.CONTROL_GOODBYE);
        }
        end();
    }

    @Override
    public void drop() {
        end();
    }

    @Override
    public void sendGoodbye(Runnable gone) {
        if (state != State.UP) {
            end();
            gone.run();
            return;
        }
        whenClosed = gone;
        state = State.LEAVING;
        connection.send(WireFormat.CONTROL_GOODBYE);
    }

    /** Advances the opening of the link, or receives data. Returns the amount of work done. */
    int doWork(long nowNanos) {
        return switch (state) {
            case OPENING, WAITING -> open(nowNanos);
            case UP, DRAINING -> tryReceive(nowNanos);
            case LEAVING, GONE -> 0;
        };
    }

    /**
     * Receives data, and breaks the link if there is no memory for it. Such data is lost, so no later data may be
     * delivered on this link. The peer sends the data again on a new link.
     */
    private int tryReceive(long nowNanos) {
        try {
            return receive(nowNanos);
        } catch (OutOfMemoryError e) {
            lose("no memory for incoming data: " + e.getMessage());
            return 1;
        }
    }

    private int open(long nowNanos) {
        try {
            if (state == State.OPENING) {
                subscription = loop.client().received(registration).orElse(null);
                if (subscription != null) {
                    state = State.WAITING;
                    deadlineNanos = nowNanos + STEPS_OF_DIALLER * context.handshakeNanos();
                    accepted.answer(HandshakeResponse.accepted(request.self(), stream.extension()));
                }
            }
        } catch (AeronException e) {
            refuse("the media driver refused: " + NetworkErrors.describe(e));
            return 1;
        }
        if (subscription != null && subscription.imageCount() > 0) {
            Image first = subscription.imageAtIndex(0);
            image = first;
            arrivedCounter = loop.client().arrivedCounter(first);
            state = State.UP;
            context.counters().linksIn.increment();
            owner.established(this);
            return 1;
        }
        if (nowNanos - deadlineNanos > 0) {
            context.counters().lateHandshakes.increment();
            end();
        }
        return 0;
    }

    private int receive(long nowNanos) {
        Image open = image;
        int messages = 0;
        long before = reads;
        while (open != null && messages < MESSAGES_PER_TURN && !isGone() && poll(open)) {
            messages++;
            reads++;
            deliverFrames();
        }
        if (reads != before) {
            dataAtNanos = nowNanos;
            progress.received();
        } else if (state == State.DRAINING) {
            if (nowNanos - dataAtNanos > drainNanos()) {
                finish();
            }
        } else if (open != null && (open.isClosed() || open.isEndOfStream())) {
            why = "its data stream ended";
            drain(nowNanos);
        } else if (open != null && hasLastingGap(open, nowNanos)) {
            closeForBadInput("data with a gap that it never filled");
        }
        return messages;
    }

    /**
     * Returns true if data has been waiting behind a gap for so long that the gap will never be filled. This happens if
     * a corrupt message specifies a later position in Aeron's log, because the driver then treats the real data for
     * that position as already received.
     */
    private boolean hasLastingGap(Image open, long nowNanos) {
        long position = open.position();
        if (loop.client().arrived(arrivedCounter) <= position) {
            gapAt = Long.MIN_VALUE;
            return false;
        }
        if (gapAt != position) {
            gapAt = position;
            gapSinceNanos = nowNanos;
        }
        return nowNanos - gapSinceNanos > GAP_NANOS;
    }

    /**
     * Receives one message, if there is one. A message whose length reaches beyond the end of its term buffer would
     * hide all following messages. No valid message does that, so it is treated as bad input.
     */
    private boolean poll(Image open) {
        long before = open.position();
        int taken = open.poll(append, 1);
        int term = open.termBufferLength();
        bad |= open.position() - before > term - (before & (term - 1));
        return taken > 0 || bad;
    }

    private void reportProgress() {
        if (state == State.UP) {
            connection.send(WireFormat.PROGRESS);
        }
    }

    private long drainNanos() {
        return context.driver().isInvoked() ? DRAIN_NANOS : SLOW_DRAIN_NANOS;
    }

    /**
     * Starts to drain the link after the dialling node has disconnected, so that the data that it has already sent is
     * still received.
     */
    private void drain(long nowNanos) {
        state = State.DRAINING;
        dataAtNanos = nowNanos;
    }

    private void append(DirectBuffer buffer, int offset, int length, Header header) {
        boolean whole = (header.flags() & FrameDescriptor.UNFRAGMENTED) == FrameDescriptor.UNFRAGMENTED;
        // Validate the length, because it comes from the sender and determines how much memory is allocated.
        if (!whole || length > buffer.capacity() - offset) {
            bad = true;
            return;
        }
        receiveBuffer.append(buffer, offset, length);
    }

    private void deliverFrames() {
        int frames = 0;
        long bytes = receiveBuffer.available();
        if (bad) {
            closeForBadInput("a fragmented message, or one with a wrong length");
        }
        while (!isGone() && next()) {
            frames++;
        }
        context.counters().framesIn.add(frames);
        context.counters().bytesIn.add(bytes - receiveBuffer.available());
    }

    /** Delivers the next frame. Returns false if no complete frame is available. */
    private boolean next() {
        int available = receiveBuffer.available();
        if (available < WireFormat.LENGTH_BYTES) {
            receiveBuffer.expect(0);
            return false;
        }
        int length = receiveBuffer.number();
        if (length < 0 || length > request.frameLimitBytes()) {
            return onControlWord(length);
        }
        int whole = WireFormat.LENGTH_BYTES + length;
        if (available < whole) {
            receiveBuffer.expect(whole);
            return false;
        }
        int offset = receiveBuffer.start() + WireFormat.LENGTH_BYTES;
        receiveBuffer.consume(whole);
        if (state != State.LEAVING) {
            owner.frame(from(), receiveBuffer.slab(), offset, length);
        }
        return true;
    }

    private boolean onControlWord(int word) {
        if (word != WireFormat.GOODBYE) {
            closeForBadInput("a frame of " + (word < 0 ? "negative length" : word + " bytes") + "; the limit is "
                    + request.frameLimitBytes());
            return false;
        }
        receiveBuffer.consume(WireFormat.LENGTH_BYTES);
        why = "the peer closed the link";
        boolean told = state != State.LEAVING;
        if (told) {
            owner.goodbye(this);
        }
        connection.send(WireFormat.GOODBYE_ACK);
        finish();
        return false;
    }

    private void closeForBadInput(String what) {
        why = "the peer sent " + what;
        context.counters().badFrames.increment();
        context.clientWarnings().warn("link from " + from() + " closed: " + why, accepted.address());
        finish();
    }

    private void finish() {
        boolean told = state != State.LEAVING && state != State.GONE;
        if (told && receiveBuffer.available() > 0 && state == State.DRAINING) {
            context.counters().truncatedFrames.increment();
            why += " within a frame";
        }
        end();
        if (told) {
            owner.onBroken(this, why);
        }
    }

    private void end() {
        if (state == State.GONE) {
            return;
        }
        if (image != null) {
            context.counters().linksIn.decrement();
        }
        state = State.GONE;
        connection.close();
        receiveBuffer.close();
        if (subscription != null) {
            subscription.close();
        } else if (registration != 0) {
            loop.client().cancelReceiving(registration);
        }
        whenClosed.run();
    }

    @Override
    public void onData(ByteBuffer in) {
        while (in.hasRemaining() && !isGone()) {
            byte word = in.get();
            if (word == WireFormat.GOODBYE_ACK && state == State.LEAVING) {
                end();
            } else if (word != WireFormat.BELL && word != WireFormat.GOODBYE_ACK) {
                closeForBadInput("an unknown control word " + word);
            }
        }
    }

    @Override
    public void disconnected(String reason, boolean refused) {
        if (state == State.UP) {
            why = reason;
            drain(loop.nowNanos());
        } else if (state != State.DRAINING) {
            end();
        }
    }

    /** Ends the link because its data stream is lost. */
    void lose(String reason) {
        why = reason;
        if (state == State.UP || state == State.DRAINING) {
            finish();
        } else {
            end();
        }
    }
}
