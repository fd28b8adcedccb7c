package org.consort.containers.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/** A process that runs {@link MemberProgram}. */
final class MemberProcess {

    private static final int ANSWER_SECONDS = 30;

    private final Process process;
    private final AtomicLong acknowledgedRows = new AtomicLong();
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    /**
     * Starts it.
     *
     * @param acknowledged called with the receipt and the key of each row that was acknowledged to the member
     */
    MemberProcess(ProcessBuilder command, BiConsumer<String, String> acknowledged) throws IOException {
        process = command.start();
        Thread reader = new Thread(() -> read(acknowledged), "output of a member");
        reader.setDaemon(true);
        reader.start();
    }

    private void read(BiConsumer<String, String> acknowledged) {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(MemberProgram.ACKNOWLEDGED)) {
                    String[] row = line.split(" ");
                    acknowledged.accept(row[1], row[2]);
                    acknowledgedRows.incrementAndGet();
                } else if (line.startsWith(MemberProgram.ANSWER)) {
                    answers.add(line.substring(MemberProgram.ANSWER.length()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The member's state and, if it has one, its view: {@code ACTIVE n1,n2}. */
    String state() {
        return ask("state");
    }

    /** The reason for the member's state. */
    String why() {
        return ask("why");
    }

    /** The member's crash reporter. */
    ProcessHandle reporter() {
        return process.children().findFirst().orElseThrow();
    }

    /** The keys of all rows that the member has. */
    Set<String> rows() {
        return Set.copyOf(List.of(ask("rows").split(" ")));
    }

    /** Returns when the last write has ended; the member begins no other. */
    void stopWriting() {
        ask("stop writing");
    }

    void startWriting() {
        ask("start writing");
    }

    /** The name of the oldest member of the view. */
    String oldest() {
        return ask("oldest");
    }

    /** Submits a message that needs several packets, and does not wait for it. */
    void submitLargeMessage() {
        ask("submit large message");
    }

    /** Makes the group's state 10 MB larger. */
    void writeLargeRows() {
        ask("write large rows");
    }

    /** From now on, the member can open neither files nor connections. */
    void useAllDescriptors() {
        ask("use all file descriptors");
    }

    void freeDescriptors() {
        ask("free file descriptors");
    }

    void deleteLargeRows() {
        ask("delete large rows");
    }

    /** How many rows were acknowledged to the member. */
    long acknowledged() {
        return acknowledgedRows.get();
    }

    private String ask(String command) {
        try {
            process.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
            String answer = answers.poll(ANSWER_SECONDS, TimeUnit.SECONDS);
            if (answer != null) {
                return answer;
            }
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("the member does not answer '" + command + "'", e);
        }
        throw new AssertionError("no answer to '" + command + "' within " + ANSWER_SECONDS + " s");
    }

    /** Kills the member, but not its crash reporter. */
    void kill() throws InterruptedException {
        // Unlike Process.destroyForcibly, this leaves the output, which tells what was acknowledged.
        process.toHandle().destroyForcibly();
        process.waitFor();
    }
}
