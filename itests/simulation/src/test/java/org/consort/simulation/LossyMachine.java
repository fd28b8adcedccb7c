package org.consort.simulation;

import java.util.Optional;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.consort.spi.model.StateMachine;
import org.consort.testkit.sim.SeededRandom;

/** Wraps a state machine and randomly drops some of the unordered messages, which are not part of the log. */
final class LossyMachine extends ForwardingMachine {

    private final SeededRandom random;
    private final double loss;
    private final EquilibriumFlaw flaw;
    private Optional<View> view = Optional.empty();

    LossyMachine(StateMachine machine, SeededRandom random, double loss, EquilibriumFlaw flaw) {
        super(machine);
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
    public void viewChanged(View next) {
        view = Optional.of(next);
        machine.viewChanged(next);
    }
}
