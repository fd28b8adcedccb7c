package org.consort.collectives.machine;

import org.consort.models.ModelCounters;
import org.consort.models.ModelRegistry;

/**
 * Connects the API object with the state machine that currently serves requests. It holds no other state across
 * incarnations.
 */
final class LocalRegistry extends ModelRegistry<CollectivesStateMachine, ModelCounters> {

    LocalRegistry() {
        super(new ModelCounters());
    }
}
