package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Tests the guarantees that every transport gives between real processes and on real threads, in addition to
 * {@link TransportContract}. Killing a process produces crash evidence at once, whereas a process that leaves or only
 * hangs produces none. Frames create no garbage. An implementation extends this class once, with its usual settings.
 * The transport must support the settings {@code crash.evidence}, {@code handshake.ms} and {@code goodbye.ms}, which
 * {@code LinkSettings} reads. The tests have the JUnit tag {@code full}.
 */
@Tag("full")
public abstract class ProcessContract {

    private static final Await AWAIT = Await.real(60_000);
    private static final int BURST = 500;
    private static final int BURSTS = 400;
    private static final double GARBAGE_BYTES = 8;

    private final TestBed bed = new TestBed(this::open, AWAIT);
    private final List<ChildProcess> others = new ArrayList<>();

    /**
     * Opens a transport at a free address of this machine. The given settings override the transport's usual settings.
     */
    protected abstract Transport open(Map<String, String> settings);

    /** Returns the settings for the transports of child processes. */
    protected Map<String, String> settingsOfOthers() {
        return Map.of();
    }

    @AfterEach
    final void end() {
        others.forEach(ChildProcess::close);
        bed.close();
    }

    /**
     * Creates a member in this process whose transport has the given settings. The member discards the frames that it
     * receives.
     */
    protected final TestMember member(Map<String, String> settings) {
        TestMember made = bed.member(bed.transport(settings), "g", ChildProcess.PARENT);
        made.take((from, slab, offset, length) -> {});
        return made;
    }

    /** Starts a child process that is linked with this member in both directions, and floods the member with frames. */
    protected final ChildProcess linkedProcess(TestMember member) throws Exception {
        ChildProcess made = new ChildProcess(getClass(), member.address());
        others.add(made);
        String address = made.awaitAddress();
        member.runOnChannel(open -> open.connect(ChildProcess.CHILD, address));
        member.until("up " + ChildProcess.CHILD);
        member.until("inUp " + ChildProcess.CHILD);
        return made;
    }

    @Test
    protected void killed_process_produces_crash_evidence_promptly() throws Exception {
        TestMember member = member(Map.of());
        linkedProcess(member).kill();
        member.until("crashed child#1 PORT_CLOSED");
        long micros = TimeUnit.NANOSECONDS.toMicros(
                member.nanosOf("crashed child#1 PORT_CLOSED") - member.nanosOf("down child#1"));
        System.out.println("evidence " + micros + " µs after the link broke");
        assertTrue(micros < 2_000_000, "within two seconds even on a loaded machine: " + micros + " µs");
        assertTrue(member.events().indexOf("down child#1") < member.events().indexOf("crashed child#1 PORT_CLOSED"));
    }

    @Test
    protected void killed_process_is_not_reported_as_crashed_if_crash_evidence_is_disabled() throws Exception {
        TestMember member = member(Map.of("crash.evidence", "false"));
        ChildProcess child = linkedProcess(member);
        child.kill();
        member.until("refused " + child.awaitAddress() + " NOBODY");
        assertEquals(0, member.count("crashed"));
    }

    @Test
    protected void process_that_leaves_gracefully_is_not_reported_as_crashed() throws Exception {
        TestMember member = member(Map.of());
        ChildProcess child = linkedProcess(member);
        assertEquals(0, child.leave());
        member.until("refused " + child.awaitAddress() + " NOBODY");
        assertEquals(0, member.count("crashed"));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    protected void hanging_process_is_reported_as_silent_but_not_as_crashed() throws Exception {
        TestMember member = member(Map.of("handshake.ms", "200"));
        ChildProcess child = linkedProcess(member);
        String address = child.awaitAddress();
        child.hang();
        member.runOnChannel(open -> open.greet(address));
        member.until("refused " + address + " SILENT");
        assertFalse(member.events().contains("down child#1"));
        child.resume();
        member.runOnChannel(open -> open.greet(address));
        member.until("greeted " + address + " child#1");
        assertEquals(0, member.count("crashed"));
    }

    @Test
    protected void member_whose_thread_was_blocked_while_a_peer_left_does_not_report_a_crash() {
        TestMember member = member(Map.of());
        Transport there = bed.transport(Map.of("goodbye.ms", "100"));
        TestMember other = bed.member(there, "g", ChildProcess.CHILD);
        member.link(other);
        other.link(member);
        CountDownLatch held = new CountDownLatch(1);
        CountDownLatch released = new CountDownLatch(1);
        member.take((from, slab, offset, length) -> {
            held.countDown();
            Await.latch(released);
        });
        other.offerText(member, "hold on");
        Await.latch(held);
        there.close();
        released.countDown();
        member.until("refused " + other.address() + " NOBODY");
        assertEquals(0, member.count("crashed"));
    }

    @Test
    protected void small_frames_allocate_no_garbage_at_the_sender_or_the_receiver() {
        TestMember a = bed.member("a");
        TestMember b = bed.member("b");
        AtomicInteger received = new AtomicInteger();
        b.take((from, slab, offset, length) -> received.lazySet(received.get() + 1));
        a.link(b);
        Slab slab = Slab.of(ByteBuffer.allocateDirect(100));
        Frame frame = new Frame().putInt(1).putRange(slab, 0, 100).putLong(2);
        exchange(() -> a.channel().offer(b.id(), frame), a, received);
        long sender = allocated(a);
        long receiver = allocated(b);
        exchange(() -> a.channel().offer(b.id(), frame), a, received);
        double perSent = (double) (allocated(a) - sender) / (BURSTS * BURST);
        double perReceived = (double) (allocated(b) - receiver) / (BURSTS * BURST);
        System.out.printf("bytes of garbage per frame: sent %.2f, received %.2f%n", perSent, perReceived);
        assertTrue(perSent < GARBAGE_BYTES, "sent: " + perSent);
        assertTrue(perReceived < GARBAGE_BYTES, "received: " + perReceived);
    }

    private static void exchange(Runnable offer, TestMember sender, AtomicInteger received) {
        for (int i = 0; i < BURSTS; i++) {
            int goal = received.get() + BURST;
            sender.channel().thread().execute(() -> {
                for (int k = 0; k < BURST; k++) {
                    offer.run();
                }
            });
            while (received.get() < goal) {
                Thread.onSpinWait();
            }
        }
    }

    private static long allocated(TestMember member) {
        long id = member.call(() -> Thread.currentThread().getId());
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getThreadAllocatedBytes(id);
    }
}
