package org.consort.simulation;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.testkit.sim.SeededRandom;

/** One thread of a litmus program. On each turn, it either takes its next step or, at random, skips the turn. */
final class LitmusThread {

    /**
     * The possible probabilities of skipping a turn. Threads with the same pace would always interleave in the same
     * way.
     */
    private static final List<Double> LAZINESS = List.of(0.0, 0.3, 0.8, 0.9);

    private final LitmusModel model;
    private final SeededRandom random;
    private final int number;
    private Optional<Session> session = Optional.empty();
    private CompletableFuture<?> released = CompletableFuture.completedFuture(true);
    private CompletableFuture<?> awaited = CompletableFuture.completedFuture(true);
    private int round = -1;
    private int step;
    private double laziness;

    /**
     * Creates a thread.
     *
     * @param number the index of this thread in the program; a thread whose index is beyond the program's last thread
     *     does nothing
     */
    LitmusThread(LitmusModel model, SeededRandom random, int number) {
        this.model = model;
        this.random = random;
        this.number = number;
    }

    void prompt(Memory memory) {
        if (memory.regions().isEmpty()) {
            memory.create(LitmusModel.REGION, LitmusModel.SIZE);
            return;
        }
        if (session.isEmpty()) {
            session = Optional.of(Session.on(memory));
            // This thread's predecessor, in a process that has died, may already have taken steps in this round.
            model.discardRound(model.round());
        }
        model.prompted();
        Session mine = session.orElseThrow();
        if (round != model.round()) {
            round = model.round();
            step = 0;
            laziness = random.pick(LAZINESS);
            mine.discard();
            awaited = CompletableFuture.completedFuture(true);
            released = awaited;
        }
        play(mine);
    }

    private void play(Session mine) {
        List<List<Litmus.Step>> threads = model.program().threads();
        boolean plays = number < threads.size() && !model.isOver();
        if (!plays || !awaited.isDone() || random.chance(laziness)) {
            return;
        }
        List<Litmus.Step> steps = threads.get(number);
        if (step == steps.size()) {
            if (released.isDone()) {
                step++;
                model.done(number);
            }
        } else if (step < steps.size()) {
            try {
                take(mine, mine.region(LitmusModel.REGION), steps.get(step));
            } catch (ConsortException e) {
                model.discardRound(round);
            }
        }
    }

    private void take(Session mine, Region region, Litmus.Step next) {
        if (next instanceof Litmus.Await await) {
            if (model.signals() >= await.count()) {
                step++;
                take(mine, region, model.program().threads().get(number).get(step));
            }
            return;
        }
        step++;
        if (next instanceof Litmus.Signal) {
            int ofRound = round;
            awaited = released.thenRun(() -> model.signal(ofRound));
        } else if (next instanceof Litmus.Write write) {
            write(region, model.offset(write.variable()), write.value());
        } else if (next instanceof Litmus.Increment increment) {
            write(region, model.offset(increment.variable()), model.register(increment.register()) + 1);
            released = heard(Outcome.of(mine.release()));
            awaited = released;
        } else if (next instanceof Litmus.Read read) {
            read(region, model.offset(read.variable()), read.register());
        } else if (next instanceof Litmus.Final read) {
            awaited = into(
                    read.register(), Outcome.of(region.getVolatile(NumberType.LONG, model.offset(read.variable()))));
        } else if (next instanceof Litmus.Add add) {
            released = heard(Outcome.of(region.getAndAdd(NumberType.LONG, model.offset(add.variable()), 1L)));
            awaited = released;
        } else if (model.program().mode() == Litmus.Mode.PLAIN) {
            released = heard(Outcome.of(mine.release()));
        }
    }

    private void write(Region region, long offset, long value) {
        switch (model.program().mode()) {
            case PLAIN -> region.setLong(offset, value);
            case ORDERED -> released = heard(Outcome.of(region.setRelease(NumberType.LONG, offset, value)));
            case VOLATILE -> released = heard(Outcome.of(region.setVolatile(NumberType.LONG, offset, value)));
        }
    }

    private void read(Region region, long offset, int register) {
        switch (model.program().mode()) {
            case PLAIN -> model.register(register, region.getLong(offset));
            case ORDERED -> awaited = into(register, Outcome.of(region.getAcquire(NumberType.LONG, offset)));
            case VOLATILE -> awaited = into(register, Outcome.of(region.getVolatile(NumberType.LONG, offset)));
        }
    }

    private CompletableFuture<?> into(int register, CompletableFuture<Outcome<Long>> read) {
        int asked = round;
        return heard(read).thenAccept(reply -> {
            if (asked == model.round() && reply instanceof Outcome.Done<Long> done) {
                model.register(register, done.value());
            }
        });
    }

    private CompletableFuture<Outcome<Long>> heard(CompletableFuture<Outcome<Long>> future) {
        int asked = round;
        return future.thenApply(reply -> {
            if (!reply.isDone()) {
                model.discardRound(asked);
            }
            return reply;
        });
    }
}
