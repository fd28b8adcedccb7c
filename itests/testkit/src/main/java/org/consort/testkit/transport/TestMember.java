package org.consort.testkit.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.jspecify.annotations.Nullable;

/**
 * One member in a test of a transport. It records the calls to its handler, and detects calls that violate the
 * contract: calls on the wrong thread, from within a channel method, or after the channel was closed.
 */
public final class TestMember extends RecordingHandler {

    /** Receives frames. The slab is valid only during the call, unless it is retained. */
    public interface FrameTaker {
        /** See {@link org.consort.spi.transport.ChannelHandler#frame}. */
        void take(MemberId from, Slab slab, int offset, int length);
    }

    private final Transport transport;
    private final MemberId id;
    private final Await await;
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final Channel channel;
    private volatile @Nullable FrameTaker taker;
    private volatile boolean closed;
    private boolean withinMethod;

    TestMember(Transport transport, ChannelRequest request, Await await) {
        super(await);
        this.transport = transport;
        this.id = request.self();
        this.await = await;
        this.channel = transport.open(request, this);
        until("opened");
    }

    /** Returns this member's identity. */
    public MemberId id() {
        return id;
    }

    /** Returns this member's channel. It must be used on the channel's thread, as the methods of this class do. */
    public Channel channel() {
        return channel;
    }

    /** Returns the address at which other members can connect to this member. */
    public String address() {
        return transport.address();
    }

    /** Returns the violations of the contract that this member has observed. */
    public List<String> violations() {
        return violations;
    }

    /** Passes all further frames to the given receiver instead of recording them. */
    public void take(FrameTaker other) {
        taker = other;
    }

    /** Runs a task on the channel's thread, and waits for its result. */
    public <T> T call(Supplier<T> task) {
        AtomicReference<@Nullable T> answer = new AtomicReference<>();
        AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
        AtomicInteger done = new AtomicInteger();
        channel.thread().execute(() -> {
            withinMethod = true;
            try {
                answer.set(task.get());
            } catch (RuntimeException e) {
                failure.set(e);
            } finally {
                withinMethod = false;
                done.set(1);
                await.signal();
            }
        });
        await.until("a task of " + id.name() + " runs", () -> done.get() == 1);
        RuntimeException thrown = failure.get();
        if (thrown != null) {
            throw thrown;
        }
        return Objects.requireNonNull(answer.get(), "a task answers");
    }

    /** Runs a task with the channel on its thread, and waits for it. */
    public void runOnChannel(Consumer<Channel> task) {
        call(() -> {
            task.accept(channel);
            return true;
        });
    }

    /** Starts connecting to another member, without waiting for the link to come up. */
    public TestMember connect(TestMember other) {
        runOnChannel(open -> open.connect(other.id, other.address()));
        return this;
    }

    /** Connects to another member, and waits until the link is up at both ends. */
    public TestMember link(TestMember other) {
        connect(other);
        until("up " + other.id);
        other.until("inUp " + id);
        return this;
    }

    /** Offers a frame with the given text to another member. */
    public Offer offerText(TestMember other, String text) {
        return offer(other.id, new Frame().putCopy(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8))));
    }

    /** Offers a frame to this member's channel for sending to the given member, and returns the channel's answer. */
    public Offer offer(MemberId to, Frame frame) {
        return call(() -> channel.offer(to, frame));
    }

    /** Closes the channel. Any later call of the handler is a violation. */
    public void close() {
        if (!closed) {
            runOnChannel(open -> {
                open.close();
                closed = true;
            });
        }
    }

    @Override
    protected void recordEvent(String event) {
        if (!channelIsCurrent()) {
            violations.add("'" + event + "' on another thread: "
                    + Thread.currentThread().getName());
        }
        if (events().isEmpty() && !event.equals("opened")) {
            violations.add("'" + event + "' before it was opened");
        }
        if (withinMethod) {
            violations.add("'" + event + "' from within a channel method");
        }
        if (closed) {
            violations.add("'" + event + "' after close");
        }
        super.recordEvent(event);
    }

    private boolean channelIsCurrent() {
        // The field is null until open() has returned. Skip the check until then; opened() checks the thread of the
        // first call.
        Channel known = channel;
        return known == null || known.thread().isCurrent();
    }

    @Override
    public String toString() {
        return id.name();
    }

    @Override
    public void opened(Channel open) {
        if (!events().isEmpty()) {
            violations.add("opened after " + events());
        }
        if (!open.thread().isCurrent()) {
            violations.add("opened on another thread");
        }
        super.opened(open);
    }

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length) {
        FrameTaker other = taker;
        if (other == null) {
            super.frame(from, slab, offset, length);
        } else {
            recordEvent("");
            other.take(from, slab, offset, length);
        }
    }

    @Override
    public void refused(String address, ConnectFailure refusal, String why) {
        if (why.isBlank()) {
            violations.add("refused " + refusal + " without a reason");
        }
        super.refused(address, refusal, why);
    }
}
