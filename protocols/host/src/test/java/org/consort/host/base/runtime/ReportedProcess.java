package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.consort.processes.Program;

/**
 * A child JVM that has a crash reporter, and that a test can terminate in any way. The child JVM reads commands from
 * standard input.
 */
final class ReportedProcess implements AutoCloseable {

    final Process process;
    private final NodeProcess node;

    ReportedProcess(Path temporary) throws IOException {
        node = Program.java(List.of("-Xmx64m", "-Djava.io.tmpdir=" + temporary.toAbsolutePath()), ReportedProcess.class)
                .start();
        process = node.process();
    }

    void set(String key, String... addresses) throws IOException {
        command("set " + key + " " + String.join(" ", addresses));
    }

    void remove(String key) throws IOException {
        command("remove " + key);
    }

    /** Makes the child JVM send the report with this key now, as if the report's member had ended. */
    void send(String key) throws IOException {
        command("send " + key);
    }

    /** Notifies the crash reporter that the JVM's only node was "opened" or "closed". */
    void node(String change) throws IOException {
        command("node " + change);
    }

    private void command(String line) throws IOException {
        node.send(line);
        String answer = assertDoesNotThrow(() -> node.await("answer", Await.LONG));
        if (!answer.equals("ok")) {
            throw new IOException(line + ": " + answer);
        }
    }

    /** Returns the process of the child JVM's crash reporter. */
    ProcessHandle reporter() {
        List<ProcessHandle> children = process.children().toList();
        if (children.size() != 1) {
            throw new AssertionError("children: " + children);
        }
        return children.get(0);
    }

    /** Lets the child JVM return from its main method, and waits until it has exited. */
    void exit() throws IOException, InterruptedException {
        process.getOutputStream().close();
        if (!process.waitFor(20, TimeUnit.SECONDS)) {
            throw new AssertionError("the crash reporter keeps its parent alive");
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** Runs commands until standard input ends. */
    public static void main(String[] arguments) throws IOException {
        JvmCrashReporter reporter = new JvmCrashReporter(0, 0);
        reporter.nodeOpened();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            List<String> words = new ArrayList<>(Arrays.asList(line.split(" ")));
            String key = words.get(1);
            try {
                if (words.get(0).equals("set")) {
                    reporter.set(
                            key, words.subList(2, words.size()), ("end of " + key).getBytes(StandardCharsets.UTF_8));
                } else if (words.get(0).equals("send")) {
                    reporter.send(key);
                } else if (words.get(0).equals("node")) {
                    if (key.equals("opened")) {
                        reporter.nodeOpened();
                    } else {
                        reporter.nodeClosed();
                    }
                } else {
                    reporter.remove(key);
                }
                System.out.println("answer ok");
            } catch (IOException e) {
                System.out.println("answer " + e);
            }
        }
    }
}
