package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.Test;

/**
 * Checks that a transport has no live threads and holds no slabs once its {@code close} method has returned. A subclass
 * also checks the resources that are specific to the transport.
 */
public abstract class CleanCloseContract {
    private final Await await = Await.real(20_000);

    /** Opens a transport at a free address of this machine. */
    protected abstract Transport open();

    /** Returns true if a thread with this name belongs to the transport. */
    protected abstract boolean ownsThread(String name);

    /** The names of the transport's live threads. */
    protected final List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(this::ownsThread)
                .toList();
    }

    /**
     * Closes two transports while they are connecting and sending, and asserts that no threads or slabs remain. In even
     * rounds, it first waits for a frame to arrive.
     */
    protected final void closeWhileBusy(Transport left, Transport right, int round) {
        RecordingHandler atA = new RecordingHandler(await);
        RecordingHandler atB = new RecordingHandler(await);
        Channel a = left.open(new ChannelRequest("g", new MemberId("a", 1), 100_000, 50_000_000), atA);
        right.open(new ChannelRequest("g", new MemberId("b", 1), 100_000, 50_000_000), atB);
        MemberId b = new MemberId("b", 1);
        a.thread().execute(() -> {
            a.connect(b, right.address());
            a.connect(new MemberId("absent", 1), "localhost:1");
            a.greet("127.0.0.1:1");
        });
        atA.until("up b#1");
        Slab slab = Slab.of(ByteBuffer.allocateDirect(50_000));
        Frame frame = new Frame().putInt(1).putRange(slab, 0, 50_000);
        a.thread().execute(() -> {
            for (int i = 0; i < 50; i++) {
                a.offer(b, frame);
            }
        });
        if (round % 2 == 0) {
            atB.untilFrame(50004);
        }
        right.close();
        left.close();
        assertEquals(List.of(), threads(), "round " + round);
        assertEquals(1, slab.holders(), "round " + round);
    }

    @Test
    void closing_the_transport_from_a_group_thread_throws_instead_of_deadlocking() {
        Transport transport = open();
        Channel channel = transport.open(
                new ChannelRequest("g", new MemberId("a", 1), 100_000, 50_000_000), new RecordingHandler(await));
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        channel.thread().execute(() -> thrown.set(assertThrows(IllegalStateException.class, transport::close)));
        await.until("it is refused", () -> thrown.get() != null);
        transport.close();
    }
}
