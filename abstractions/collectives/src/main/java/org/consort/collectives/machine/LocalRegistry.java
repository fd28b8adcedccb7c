package org.consort.collectives.machine;

import org.consort.models.ModelCounters;
import org.consort.models.ModelRegistry;

/** Connects the API object with the state machine that serves. Nothing else outlives an incarnation. */
final class LocalRegistry extends ModelRegistry<CollectivesStateMachine, ModelCounters> {

    LocalRegistry() {
        super(new ModelCounters());
    }
}
