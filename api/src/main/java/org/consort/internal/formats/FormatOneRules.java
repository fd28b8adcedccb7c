package org.consort.internal.formats;

import java.util.function.Consumer;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/** Implemented by the factory of a model that gives some entries of format 1 another result than that format did. */
public interface FormatOneRules {

    /**
     * Creates a state machine for an offline replay, which reports the entries whose result may differ.
     *
     * @param model a model that this factory has created
     * @param differences receives the description of such an entry
     */
    StateMachine checkingMachine(Model model, StateMachineContext context, Consumer<String> differences);
}
