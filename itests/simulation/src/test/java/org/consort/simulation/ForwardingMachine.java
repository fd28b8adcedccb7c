package org.consort.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.protocol.Tally;

/**
 * Forwards calls to a state machine, but does not support handover. A test overrides the methods that it wants to
 * intercept.
 */
abstract class ForwardingMachine implements StateMachine {

    final StateMachine machine;

    ForwardingMachine(StateMachine machine) {
        this.machine = machine;
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        return machine.apply(entry);
    }

    @Override
    public void receive(Entry entry) {
        machine.receive(entry);
    }

    @Override
    public void viewChanged(View view) {
        machine.viewChanged(view);
    }

    @Override
    public void levelChanged(int level) {
        machine.levelChanged(level);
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
    public CompletableFuture<?> prepareToLeave() {
        return machine.prepareToLeave();
    }

    @Override
    public void prepareToUpdate() {
        machine.prepareToUpdate();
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
