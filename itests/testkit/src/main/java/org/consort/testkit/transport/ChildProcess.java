package org.consort.testkit.transport;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;

/**
 * A separate process that a test can kill. It links to the address it is given, prints its own address on standard
 * output, and floods the link with frames until its standard input ends. Then it closes gracefully.
 */
public final class ChildProcess implements AutoCloseable {

    /** The ID of the member that runs in the child process. */
    public static final MemberId CHILD = new MemberId("child", 1);

    /** The ID of the member in the parent process, to which the child connects. */
    static final MemberId PARENT = new MemberId("parent", 1);

    private static final long LEAVING_SECONDS = 20;
    private static final long STOPPING_MILLIS = 20_000;

    private final Process process;
    private final BufferedReader output;
    private String address = "";

    ChildProcess(Class<? extends ProcessContract> contract, String parentAddress) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx64m"));
        // Pass on this JVM's options that open JDK packages, because the child process needs them too.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("--"))
                .forEach(command::add);
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                ChildProcess.class.getName(),
                contract.getName(),
                parentAddress));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        output = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Waits until the child's link to its parent is up, and returns the address on which the child listens. */
    public String awaitAddress() throws IOException {
        if (address.isEmpty()) {
            String line = output.readLine();
            if (line == null) {
                throw new IOException("the child process ended before its link was up");
            }
            address = line;
        }
        return address;
    }

    /** Kills the child process, so that it cannot close its links in an orderly way. */
    public void kill() {
        process.destroyForcibly();
    }

    /** Makes the child process shut down gracefully, and returns its exit status. */
    public int leave() throws IOException, InterruptedException {
        process.getOutputStream().close();
        if (!process.waitFor(LEAVING_SECONDS, TimeUnit.SECONDS)) {
            throw new AssertionError("it did not exit within " + LEAVING_SECONDS + " s");
        }
        return process.exitValue();
    }

    /**
     * Suspends the child process, as a debugger or a suspended virtual machine would. Returns when all its threads have
     * stopped. Linux only.
     */
    public void hang() throws IOException, InterruptedException {
        signal("-STOP");
        // The kernel delivers the signal to a single thread. The other threads keep running until that thread has been
        // scheduled.
        Await.real(STOPPING_MILLIS).until("all threads of process " + process.pid() + " stop", this::isStopped);
    }

    private boolean isStopped() {
        try (Stream<Path> threads = Files.list(Path.of("/proc", String.valueOf(process.pid()), "task"))) {
            return threads.allMatch(ChildProcess::isStopped);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isStopped(Path thread) {
        try {
            return Files.readString(thread.resolve("status")).contains("State:\tT");
        } catch (IOException e) {
            // The thread has just ended.
            return false;
        }
    }

    /** Resumes the suspended child process. */
    public void resume() throws IOException, InterruptedException {
        signal("-CONT");
    }

    private void signal(String signal) throws IOException, InterruptedException {
        int answer = new ProcessBuilder("sh", "-c", "kill " + signal + " " + process.pid())
                .start()
                .waitFor();
        if (answer != 0) {
            throw new IOException("cannot send signal " + signal + ": " + answer);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /**
     * The main method of the process. Its arguments are the class of the contract that opens the transport, and the
     * address to link to.
     */
    public static void main(String[] arguments) throws Exception {
        Constructor<?> made = Class.forName(arguments[0]).getDeclaredConstructor();
        made.setAccessible(true);
        ProcessContract contract = (ProcessContract) made.newInstance();
        Transport transport = contract.open(contract.settingsOfOthers());
        RecordingHandler recorder = new RecordingHandler(Await.real(20_000));
        Channel channel = transport.open(
                new ChannelRequest("g", CHILD, TestBed.FRAME_LIMIT_BYTES, TestBed.PROBE_NANOS), recorder);
        channel.thread().execute(() -> channel.connect(PARENT, arguments[1]));
        recorder.until("up " + PARENT);
        System.out.println(transport.address());
        flood(channel, new Frame().putLong(1).putLong(2));
        while (System.in.read() >= 0) {
            continue;
        }
        transport.close();
    }

    private static void flood(Channel channel, Frame frame) {
        channel.thread().execute(() -> {
            Offer last = Offer.ACCEPTED;
            for (int i = 0; i < 100; i++) {
                last = channel.offer(PARENT, frame);
            }
            if (last != Offer.CLOSED) {
                flood(channel, frame);
            }
        });
    }
}
