package org.consort.testkit.transport;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.MemberId;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.CrashEvidence;

/** A handler that records its calls. Called on its channel's thread; the records can be read from any thread. */
public class RecordingHandler implements ChannelHandler {

    private final Await await;
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final Map<String, Long> firstNanos = new ConcurrentHashMap<>();
    private final List<byte[]> frames = new CopyOnWriteArrayList<>();
    private final AtomicInteger bursts = new AtomicInteger();

    /** Creates a handler with no recorded events. Its waiting methods use the given {@code Await}. */
    public RecordingHandler(Await await) {
        this.await = await;
    }

    /**
     * All recorded events except frames and bursts, as short texts: {@code up b#1}, {@code crashed b#1 PORT_CLOSED}.
     */
    public final List<String> events() {
        return events;
    }

    /** Returns the {@link System#nanoTime} at which this event was first recorded, or 0 if it has not been recorded. */
    public final long nanosOf(String event) {
        return firstNanos.getOrDefault(event, 0L);
    }

    /** The received frames. */
    public final List<byte[]> frames() {
        return frames;
    }

    /** The received frames, as text. */
    public final List<String> texts() {
        List<String> texts = new ArrayList<>();
        frames.forEach(frame -> texts.add(new String(frame, StandardCharsets.UTF_8)));
        return texts;
    }

    /** The number of received frames of this length. */
    public final long frames(int length) {
        return frames.stream().filter(frame -> frame.length == length).count();
    }

    /** Returns the number of calls to {@code burstEnd}. */
    public final int bursts() {
        return bursts.get();
    }

    /** Waits until this event has been recorded at least the given number of times in total. */
    public final void until(String event, int times) {
        try {
            await.until(this + " records '" + event + "' " + times + " times", () -> count(event) >= times);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; it has recorded " + events, e);
        }
    }

    /** Waits until this event has been recorded. */
    public final void until(String event) {
        until(event, 1);
    }

    /** The number of recorded events that begin with this text. */
    public final long count(String event) {
        return events.stream().filter(each -> each.startsWith(event)).count();
    }

    /** Waits until this many frames have been received. */
    public final void untilFrames(int count) {
        await.until(this + " gets " + count + " frames; it has " + frames.size(), () -> frames.size() >= count);
    }

    /** Waits until a frame of this length has been received. */
    public final void untilFrame(int length) {
        await.until(this + " gets a frame of " + length + " bytes", () -> frames(length) > 0);
    }

    /**
     * Records an event. Every handler callback calls this method, so that a subclass can check the call. An empty text
     * is not recorded.
     */
    protected void recordEvent(String event) {
        if (!event.isEmpty()) {
            firstNanos.putIfAbsent(event, System.nanoTime());
            events.add(event);
            await.signal();
        }
    }

    @Override
    public String toString() {
        return "the handler";
    }

    @Override
    public void opened(Channel open) {
        recordEvent("opened");
    }

    @Override
    public void linkUp(MemberId peer) {
        recordEvent("up " + peer);
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        recordEvent("down " + peer);
    }

    @Override
    public void inboundUp(MemberId peer) {
        recordEvent("inUp " + peer);
    }

    @Override
    public void inboundDown(MemberId peer, String why) {
        recordEvent("inDown " + peer);
    }

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length) {
        recordEvent("");
        byte[] copy = new byte[length];
        slab.bytes().get(offset, copy);
        frames.add(copy);
        await.signal();
    }

    @Override
    public void burstEnd() {
        recordEvent("");
        bursts.incrementAndGet();
        await.signal();
    }

    @Override
    public void writable(MemberId peer) {
        recordEvent("writable " + peer);
    }

    @Override
    public void crashed(MemberId peer, CrashEvidence evidence) {
        recordEvent("crashed " + peer + " " + evidence);
    }

    @Override
    public void reported(MemberId peer, byte[] content) {
        recordEvent("reported " + peer + " " + new String(content, StandardCharsets.UTF_8));
    }

    @Override
    public void greeted(String address, MemberId peer) {
        recordEvent("greeted " + address + " " + peer);
    }

    @Override
    public void refused(String address, ConnectFailure refusal, String why) {
        recordEvent("refused " + address + " " + refusal);
    }

    @Override
    public void deadline(long nowNanos) {
        recordEvent("deadline");
    }
}
