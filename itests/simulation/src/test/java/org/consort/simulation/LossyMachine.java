package org.consort.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.protocol.Tally;
import org.consort.testkit.sim.SeededRandom;

/** A machine that misses some of the messages outside the log. */
final class LossyMachine implements StateMachine {

    private final StateMachine machine;
    private final SeededRandom random;
    private final double loss;
    private final EquilibriumFlaw flaw;
    private Optional<View> view = Optional.empty();

    LossyMachine(StateMachine machine, SeededRandom random, double loss, EquilibriumFlaw flaw) {
        this.machine = machine;
        this.random = random;
        this.loss = loss;
        this.flaw = flaw;
    }

    @Override
    public void receive(Entry entry) {
        if (!random.chance(loss)) {
            flaw.onReceive(entry, view.orElseThrow()).forEach(machine::receive);
        }
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        return machine.apply(entry);
    }

    @Override
    public void viewChanged(View next) {
        view = Optional.of(next);
        machine.viewChanged(next);
    }

    @Override
    public void tallied(Tally tally, long index) {
        machine.tallied(tally, index);
    }

    @Override
    public void alarm(long token) {
        machine.alarm(token);
    }

    @Override
    public Snapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        machine.restore(in);
    }

    @Override
    public boolean isAwaited() {
        return machine.isAwaited();
    }

    @Override
    public void stop() {
        machine.stop();
    }
}
