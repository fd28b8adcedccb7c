package org.consort.benchmarks;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FragmentHandler;
import java.nio.file.Path;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Both ends on Aeron over UDP, each with a media driver that runs on the end's only thread, which yields when idle, as
 * the transport does while it is awake.
 */
final class RawAeron implements AutoCloseable {

    private static final int STREAM = 1;
    private static final int FRAGMENTS = 10;
    private static final int TERM = 4 << 20;

    private final MediaDriver driver;
    private final AgentInvoker driverInvoker;
    private final Aeron aeron;
    private final AgentInvoker conductor;
    private final Subscription in;
    private final ExclusivePublication out;

    private RawAeron(int listens, int sends) {
        Path folder = RunFolders.configured(false).data().resolve("raw-" + listens);
        driver = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(folder.toString())
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.INVOKER));
        driverInvoker = driver.sharedAgentInvoker();
        aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(folder.toString())
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driverInvoker));
        conductor = aeron.conductorAgentInvoker();
        in = aeron.addSubscription(channel(listens), STREAM);
        out = aeron.addExclusivePublication(channel(sends) + "|term-length=" + TERM, STREAM);
    }

    private static String channel(int port) {
        return "aeron:udp?endpoint=" + RawEnd.HOST + ":" + port;
    }

    /** Echoes all messages until the process ends. */
    static void serve(int port) {
        try (RawAeron end = new RawAeron(port, port + 1)) {
            FragmentHandler echo = (buffer, offset, length, header) -> {
                while (end.out.offer(buffer, offset, length) < 0) {
                    end.doWork();
                }
            };
            System.out.println("READY");
            while (!Thread.currentThread().isInterrupted()) {
                end.poll(echo);
            }
        }
    }

    static void measure(int size, int port, RawMeter meter) {
        try (RawAeron end = new RawAeron(port + 1, port)) {
            UnsafeBuffer message = new UnsafeBuffer(new byte[size]);
            int[] came = {0};
            FragmentHandler take = (buffer, offset, length, header) -> came[0] += length;
            while (!meter.isOver()) {
                came[0] = 0;
                long sent = System.nanoTime();
                while (end.out.offer(message) < 0 && !meter.isOver()) {
                    end.doWork();
                }
                while (came[0] < size && !meter.isOver()) {
                    end.poll(take);
                }
                meter.trip(sent);
            }
        }
    }

    private void poll(FragmentHandler handler) {
        int work = driverInvoker.invoke() + conductor.invoke() + in.poll(handler, FRAGMENTS);
        if (work == 0) {
            YieldingIdleStrategy.INSTANCE.idle();
        }
    }

    private void doWork() {
        driverInvoker.invoke();
        conductor.invoke();
    }

    @Override
    public void close() {
        aeron.close();
        driver.close();
    }
}
