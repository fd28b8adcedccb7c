package org.consort.host.base.runtime;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The main class of the crash reporter, a small child process that outlives the node's process. It reads crash reports
 * from standard input. The end of standard input means that the parent process has ended, and the reporter then sends
 * the reports.
 *
 * <p>Only this class and its nested classes are on the class path, so nothing else of Consort can be used here. There
 * are no lambdas and no concatenated strings either: the JVM generates classes for them when they first run, which
 * takes time and memory.
 */
final class CrashReporterProcess {

    static final int ADDRESS_LIMIT = 1024;
    static final int MESSAGE_LIMIT_BYTES = 64 * 1024;

    /** A command, sent as the message of a report without addresses, that removes the report with the same key. */
    static final byte REMOVE = 0;
    /** A command like {@link #REMOVE} that also sends the removed report immediately. */
    static final byte SEND = 1;

    private static final int ATTEMPT_MILLIS = 1_000;
    private static final int SENDING_SECONDS = 10;
    private static final int SENDING_AFTER_SIGNAL_SECONDS = 1;
    private static final int FIRST_PAUSE_MILLIS = 20;
    private static final int MAX_PAUSE_MILLIS = 500;

    private CrashReporterProcess() {}

    /**
     * Runs the reporter. The only argument is the path of the file that contains the reporter's classes, which is
     * deleted after the start.
     */
    public static void main(String[] arguments) throws Exception {
        int status = 1;
        try {
            CountDownLatch inputEnded = new CountDownLatch(1);
            Runtime.getRuntime().addShutdownHook(new SignalHandler(inputEnded));
            ExecutorService deliveries = Executors.newCachedThreadPool();
            warmUp(deliveries);
            new File(arguments[0]).delete();
            read(new DataInputStream(new BufferedInputStream(System.in)), deliveries);
            inputEnded.countDown();
            deliveries.shutdown();
            deliveries.awaitTermination(SENDING_SECONDS, TimeUnit.SECONDS);
            status = 0;
        } finally {
            // Halts the JVM, because a normal exit would wait for the shutdown hook that handles signals.
            Runtime.getRuntime().halt(status);
        }
    }

    /**
     * Reads reports and commands until the input ends, and then sends all registered reports, even if the input ended
     * in the middle of a report.
     */
    private static void read(DataInputStream input, Executor deliveries) throws IOException {
        Map<String, Report> reports = new HashMap<>();
        try {
            while (true) {
                String key = input.readUTF();
                Report report = Report.read(input);
                if (!report.addresses().isEmpty()) {
                    reports.put(key, report);
                    continue;
                }
                Report last = reports.remove(key);
                if (last != null && report.message()[0] == SEND) {
                    last.send(deliveries);
                }
            }
        } catch (EOFException e) {
            for (Report report : reports.values()) {
                report.send(deliveries);
            }
        }
    }

    /**
     * Sends a dummy report to this process itself, which answers only the second attempt. This makes the JVM load all
     * classes that sending and retrying need later.
     */
    private static void warmUp(Executor deliveries) {
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getByName("127.0.0.1"))) {
            server.setSoTimeout(ATTEMPT_MILLIS);
            String address = "127.0.0.1:".concat(Integer.toString(server.getLocalPort()));
            new Report(List.of(address), new byte[1]).send(deliveries);
            server.accept().close();
            try (Socket socket = server.accept()) {
                socket.getOutputStream().write(1);
            }
        } catch (IOException e) {
            // Without a loopback interface, the first report takes some milliseconds longer.
        }
    }

    /** A message, and the addresses to send it to. A report without addresses is a command and is not sent. */
    private record Report(List<String> addresses, byte[] message) {

        static Report read(DataInputStream input) throws IOException {
            int count = checked(input.readInt(), ADDRESS_LIMIT);
            List<String> addresses = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                addresses.add(input.readUTF());
            }
            byte[] message = new byte[checked(input.readInt(), MESSAGE_LIMIT_BYTES)];
            input.readFully(message);
            return new Report(addresses, message);
        }

        void send(Executor deliveries) {
            for (String address : addresses) {
                deliveries.execute(new Delivery(address, message));
            }
        }

        private static int checked(int length, int limit) throws IOException {
            if (length < 0 || length > limit) {
                throw new IOException("invalid length");
            }
            return length;
        }
    }

    /** Sends a message to one address, and retries until it is acknowledged or a few seconds have passed. */
    private record Delivery(String address, byte[] message) implements Runnable {

        @Override
        public void run() {
            try {
                int pauseMillis = FIRST_PAUSE_MILLIS;
                long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SENDING_SECONDS);
                for (int attempt = 0; !isAnswered(attempt) && System.nanoTime() < untilNanos; attempt++) {
                    Thread.sleep(pauseMillis);
                    pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /**
         * Makes one attempt to send the message, and returns true if it was acknowledged. If the host name has several
         * addresses, each attempt uses the next one.
         */
        private boolean isAnswered(int attempt) {
            int colon = address.lastIndexOf(':');
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                InetAddress[] hosts = InetAddress.getAllByName(address.substring(0, colon));
                int port = Integer.parseInt(address.substring(colon + 1));
                socket.connect(new InetSocketAddress(hosts[attempt % hosts.length], port), ATTEMPT_MILLIS);
                socket.setTcpNoDelay(true);
                socket.setSoTimeout(ATTEMPT_MILLIS);
                socket.getOutputStream().write(message);
                return socket.getInputStream().read() >= 0;
            } catch (IOException | IllegalArgumentException e) {
                return false;
            }
        }
    }

    /**
     * A shutdown hook that delays the exit after SIGTERM, SIGINT or SIGHUP. A service manager or a terminal sends these
     * signals to all processes of a service, but the reporter is needed until the parent process has ended. It then has
     * only one second to send the reports, because a service manager waits for this process.
     */
    private static final class SignalHandler extends Thread {

        private final CountDownLatch inputEnded;

        SignalHandler(CountDownLatch inputEnded) {
            this.inputEnded = inputEnded;
        }

        @Override
        public void run() {
            try {
                inputEnded.await();
                TimeUnit.SECONDS.sleep(SENDING_AFTER_SIGNAL_SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
