package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Ends real processes and checks that their crash reports arrive. */
@Tag("full")
class JvmCrashReporterTest {

    private static final int TIMEOUT_MILLIS = 20_000;

    @TempDir
    Path temporary;

    private ServerSocket first;
    private ServerSocket second;
    private ReportedProcess reported;

    @BeforeEach
    void open() throws IOException {
        first = server();
        second = server();
        reported = new ReportedProcess(temporary);
    }

    @AfterEach
    void close() throws IOException {
        reported.close();
        first.close();
        second.close();
    }

    @Test
    void crash_reports_of_a_killed_process_are_retried_until_each_is_acknowledged() throws Exception {
        reported.set("a", "unknown.invalid:1", "[::1]:1", address(first));
        reported.set("b", address(second));
        reported.set("c", address(first));
        reported.remove("c");
        ProcessHandle reporter = reported.reporter();

        reported.process.destroyForcibly();

        first.accept().close();
        assertEquals("end of a", answer(first));
        assertEquals("end of b", answer(second));
        // The reporter keeps retrying addresses at which nothing listens, but eventually gives up and exits.
        reporter.onExit().get(20, TimeUnit.SECONDS);
        assertArrayEquals(new String[0], temporary.toFile().list());
    }

    @Test
    void crash_report_of_one_member_is_sent_on_request_while_the_process_keeps_running() throws Exception {
        reported.set("a", address(first));
        reported.set("b", address(second));

        reported.send("a");

        assertEquals("end of a", answer(first));
        assertNobodyConnected(second);
        reported.process.destroyForcibly();
        assertEquals("end of b", answer(second));
    }

    @Test
    void requested_crash_report_is_retried_even_if_the_process_exits_right_after_the_request() throws Exception {
        reported.set("a", address(first));
        awaitStarted();

        reported.send("a");
        reported.exit();

        // Close the first connection without a reply. The reporter must then retry, although it has no other report
        // left.
        first.accept().close();
        assertEquals("end of a", answer(first));
    }

    @Test
    void reporter_exits_when_the_last_node_closes_and_restarts_when_a_node_opens() throws Exception {
        reported.set("a", address(first));
        ProcessHandle old = reported.reporter();
        reported.remove("a");

        reported.node("closed");

        old.onExit().get(20, TimeUnit.SECONDS);
        reported.node("opened");
        reported.set("b", address(second));
        reported.process.destroyForcibly();
        assertEquals("end of b", answer(second));
        assertNobodyConnected(first);
    }

    @Test
    void reporter_exits_without_sending_anything_if_its_only_report_was_withdrawn() throws Exception {
        reported.set("a", address(first));
        reported.remove("a");
        ProcessHandle reporter = reported.reporter();

        reported.exit();

        reporter.onExit().get(20, TimeUnit.SECONDS);
        assertNobodyConnected(first);
        assertArrayEquals(new String[0], temporary.toFile().list());
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no SIGTERM")
    void reporter_ignores_sigterm_and_still_reports_the_death_of_its_jvm() throws Exception {
        reported.set("a", address(first));
        ProcessHandle reporter = reported.reporter();
        awaitStarted();

        reporter.destroy();
        assertThrows(TimeoutException.class, () -> reporter.onExit().get(500, TimeUnit.MILLISECONDS));
        reported.set("b", address(second), "127.0.0.1:1");
        reported.process.destroyForcibly();

        assertEquals("end of a", answer(first));
        assertEquals("end of b", answer(second));
        reporter.onExit().get(5, TimeUnit.SECONDS);
    }

    @Test
    void a_killed_reporter_is_replaced() throws Exception {
        reported.set("a", address(first));
        ProcessHandle old = reported.reporter();

        old.destroyForcibly();
        old.onExit().get(20, TimeUnit.SECONDS);
        Await.until("a reporter", () -> reported.process.children().findAny().isPresent());
        // This call returns only after the new reporter process has received the existing report.
        reported.set("b", address(second));
        reported.process.destroyForcibly();

        assertEquals("end of a", answer(first));
    }

    @Test
    void a_report_that_is_due_while_the_reporter_is_replaced_is_sent_by_the_next_one() throws Exception {
        reported.set("a", address(first));
        awaitStarted();

        reported.reporter().destroyForcibly();
        reported.send("a");

        assertEquals("end of a", answer(first));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no SIGSTOP")
    void writing_to_a_suspended_reporter_times_out_and_the_reporter_is_killed() throws Exception {
        reported.set("a", address(first));
        ProcessHandle old = reported.reporter();
        awaitStarted();
        NodeProcess.signal("STOP", old);

        String[] many = new String[1000];
        Arrays.fill(many, "a-name-that-fills-the-pipe-rather-quickly.invalid:1");
        IOException failure = assertThrows(IOException.class, () -> {
            for (int i = 0; i < 100; i++) {
                reported.set("b", many);
            }
        });

        assertTrue(failure.getMessage().contains("did not read its input in time"), failure.getMessage());
        old.onExit().get(20, TimeUnit.SECONDS);
    }

    @Test
    void failure_to_start_the_reporter_is_explained_in_the_exception() throws IOException {
        try (ReportedProcess other = new ReportedProcess(temporary.resolve("missing"))) {
            IOException failure = assertThrows(IOException.class, () -> other.set("a", address(first)));

            assertTrue(failure.getMessage().contains("check java.io.tmpdir"), failure.getMessage());
        }
    }

    @Test
    void report_with_missing_or_invalid_addresses_or_too_many_bytes_is_rejected() {
        CrashReporter reporter = new JvmCrashReporter(0, 0);

        assertThrows(IllegalArgumentException.class, () -> reporter.set("a", List.of(), new byte[1]));
        assertThrows(IllegalArgumentException.class, () -> reporter.set("a", List.of("host"), new byte[1]));
        assertThrows(IllegalArgumentException.class, () -> reporter.set("a", List.of("host:1"), new byte[1 << 20]));
    }

    private static ServerSocket server() throws IOException {
        ServerSocket server = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
        server.setSoTimeout(TIMEOUT_MILLIS);
        return server;
    }

    private static String address(ServerSocket server) {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private static String answer(ServerSocket server) throws IOException {
        try (Socket socket = server.accept()) {
            String message =
                    new String(socket.getInputStream().readNBytes("end of a".length()), StandardCharsets.UTF_8);
            socket.getOutputStream().write(1);
            return message;
        }
    }

    private static void assertNobodyConnected(ServerSocket server) throws IOException {
        server.setSoTimeout(1);
        assertThrows(SocketTimeoutException.class, server::accept);
        server.setSoTimeout(TIMEOUT_MILLIS);
    }

    /** Waits until the reporter has started, which is when it deletes its temporary class files. */
    private void awaitStarted() {
        Await.until("no files", () -> temporary.toFile().list().length == 0);
    }
}
