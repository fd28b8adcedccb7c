package org.consort.benchmarks.features;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.consort.processes.Await;

/** Measures threads that each repeat an operation as fast as they can. */
final class Callers implements Meter {

    /** How long the operations that are in progress at the end of a measurement may take. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** The warm-up ends when the JIT compiler's share of the processor time stays below this value. */
    private static final double QUIET_SHARE = 0.1;

    private static final int QUIET_MEASUREMENTS = 2;

    private final Operation operation;
    private final Callable<ProcessorTime> processorTime;
    private final ExecutorService threads;

    /** For each caller, the round with which its next measurement begins. */
    private final int[] rounds;

    Callers(Operation operation, Trial trial, Callable<ProcessorTime> processorTime) {
        this.operation = operation;
        this.processorTime = processorTime;
        this.threads = trial.threads(trial.callers());
        this.rounds = new int[trial.callers()];
    }

    @Override
    public void warmUp(Timing timing) throws Exception {
        long endNanos = System.nanoTime() + timing.warmUp().toNanos();
        int quiet = 0;
        do {
            quiet = measure(timing.measurement().dividedBy(2)).compilerShare() > QUIET_SHARE ? 0 : quiet + 1;
        } while (quiet < QUIET_MEASUREMENTS && System.nanoTime() < endNanos);
    }

    @Override
    public Sample measure(Duration time) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        ProcessorTime before = processorTime.call();
        long beginNanos = System.nanoTime();
        List<Future<Long>> callers = IntStream.range(0, rounds.length)
                .mapToObj(caller -> threads.submit(() -> repeat(caller, isOver)))
                .toList();
        Await.elapse(time);
        isOver.set(true);
        long executions = 0;
        for (Future<Long> caller : callers) {
            executions += caller.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        long elapsedNanos = System.nanoTime() - beginNanos;
        return processorTime.call().since(before, executions * operation.count(), elapsedNanos);
    }

    private long repeat(int caller, AtomicBoolean isOver) throws Exception {
        int round = rounds[caller];
        long executions = 0;
        do {
            operation.run(caller, round);
            round = (round + 1) & Integer.MAX_VALUE;
            executions++;
        } while (!isOver.get());
        rounds[caller] = round;
        return executions;
    }
}
