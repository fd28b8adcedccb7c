package org.consort.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.consort.MemberId;
import org.consort.spi.ByteWriter;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that invalid input on a transport's port is counted and does no harm, and that a legitimate link keeps working
 * meanwhile. This suite is for transports that use the handshake of {@code consort-links}: each message has a header of
 * 8 bytes, the last two of which are the length of the body.
 */
public abstract class AttackContract {
    /** The member that uses the attacked transport, in the group {@code g}. */
    protected static final MemberId B = new MemberId("b", 1);

    protected static final int FRAME_LIMIT = 10_000;

    private static final int HEADER_BYTES = 8;
    private static final int FLOOD = 20_000;

    protected final Await await = Await.real(20_000);
    protected final RecordingHandler atA = new RecordingHandler(await);
    protected final RecordingHandler atB = new RecordingHandler(await);
    protected final Transport victim;
    protected final Channel a;
    protected final Channel b;
    private final Transport friend;

    /**
     * Creates the suite. The {@code victim} is the transport to attack, and needs a short handshake timeout. The
     * {@code friend} keeps a legitimate link to the victim. Both are closed after the test.
     */
    protected AttackContract(Transport victim, Transport friend) {
        this.victim = victim;
        this.friend = friend;
        b = victim.open(new ChannelRequest("g", B, FRAME_LIMIT, TestBed.PROBE_NANOS), atB);
        a = friend.open(new ChannelRequest("g", new MemberId("a", 1), FRAME_LIMIT, TestBed.PROBE_NANOS), atA);
    }

    /** Returns a valid handshake request for a link to {@link #B}. */
    protected abstract byte[] hello();

    /** Returns the padding that may precede a handshake request. */
    protected abstract byte[] padding(int mtu);

    /** Reads the response to a handshake request. Returns the reason for its refusal, or empty if it was accepted. */
    protected abstract Optional<ConnectFailure> refusal(Socket socket) throws IOException;

    @BeforeEach
    void link() {
        a.thread().execute(() -> a.connect(B, victim.address()));
        atB.until("inUp a#1");
        atA.until("up b#1");
    }

    @AfterEach
    void assert_that_the_legitimate_link_still_works() {
        a.thread().execute(() -> a.offer(B, new Frame().putCopy(ByteBuffer.allocate(777))));
        atB.untilFrame(777);
        assertEquals(0, counter("handler.errors"));
        assertTrue(b.thread().nowNanos() > 0);
        victim.close();
        friend.close();
    }

    /** Returns a counter from the statistics of the attacked transport. */
    protected final long counter(String name) {
        return victim.statistics().number(name);
    }

    /** Opens a plain TCP connection to the attacked transport. */
    protected final Socket dial() throws IOException {
        return ForeignProcess.dial(victim.address());
    }

    /** Reads one message of the handshake, with its header. */
    protected static ByteBuffer readMessage(Socket socket) throws IOException {
        byte[] header = socket.getInputStream().readNBytes(HEADER_BYTES);
        int length = ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN).getChar(6);
        return new ByteWriter()
                .putRaw(header)
                .putRaw(socket.getInputStream().readNBytes(length))
                .buffer();
    }

    /** Waits for the next byte, and returns true if the other side closes the connection instead. */
    protected static boolean closed(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        } catch (IOException reset) {
            return true;
        }
    }

    @Test
    void random_bytes_instead_of_a_handshake_are_counted_and_the_connection_closed() throws Exception {
        Random random = new Random(42);
        for (int i = 0; i < 100; i++) {
            try (Socket socket = dial()) {
                byte[] noise = new byte[1 + random.nextInt(5000)];
                random.nextBytes(noise);
                noise[0] = 0;
                socket.getOutputStream().write(noise);
                assertTrue(closed(socket));
            } catch (IOException reset) {
                assertTrue(true, "closed before all was sent");
            }
        }
        await.until("all are counted", () -> counter("handshakes.bad") == 100);
    }

    @Test
    void one_padding_message_before_a_handshake_request_is_accepted_but_two_close_the_connection() throws Exception {
        for (int mtu : new int[] {100, 9001}) {
            byte[] once = new ByteWriter().putRaw(padding(mtu)).putRaw(hello()).toBytes();
            byte[] twice = new ByteWriter().putRaw(padding(mtu)).putRaw(once).toBytes();
            try (Socket socket = dial()) {
                socket.getOutputStream().write(once);
                assertEquals(Optional.empty(), refusal(socket));
            }
            try (Socket socket = dial()) {
                socket.getOutputStream().write(twice);
                assertTrue(closed(socket));
            }
        }
        await.until("both are counted", () -> counter("handshakes.bad") == 2);
    }

    @Test
    void crash_report_with_a_wrong_length_is_ignored() {
        byte[] report = a.crashReport(new byte[Channel.REPORT_LIMIT_BYTES]).orElseThrow();
        for (int length : new int[] {7, 8, 9, 12, 30, report.length - 1}) {
            byte[] cut = Arrays.copyOf(report, length);
            assertEquals(0, ForeignProcess.send(victim.address(), cut).length, "cut off after " + length);
        }
        for (int more : new int[] {1, 5000, 50_000}) {
            byte[] longer = Arrays.copyOf(report, report.length + more);
            int body = Math.min(0xffff, longer.length - HEADER_BYTES);
            ByteBuffer.wrap(longer).order(ByteOrder.LITTLE_ENDIAN).putShort(6, (short) body);
            assertEquals(0, ForeignProcess.send(victim.address(), longer).length, more + " bytes too long");
        }
        assertEquals(0, atB.count("reported"));
        assertEquals(0, counter("reports"));
    }

    @Test
    void flood_of_crash_reports_is_rate_limited() {
        byte[] report = a.crashReport(new byte[10]).orElseThrow();
        int answered = 0;
        while (ForeignProcess.send(victim.address(), report).length > 0) {
            answered++;
            assertTrue(answered < FLOOD, "all are accepted");
        }
        atB.until("reported a#1", answered);
        assertEquals(answered, counter("reports"));
        await.until("others are accepted later", () -> ForeignProcess.send(victim.address(), report).length > 0);
    }

    @Test
    void incomplete_handshake_is_closed_after_a_timeout() throws Exception {
        try (Socket socket = dial();
                Socket silent = dial()) {
            socket.getOutputStream().write(hello(), 0, 11);
            assertTrue(closed(socket));
            assertTrue(closed(silent));
        }
        assertEquals(2, counter("handshakes.late"));
    }
}
