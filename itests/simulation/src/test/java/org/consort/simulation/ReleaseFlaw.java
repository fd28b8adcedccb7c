package org.consort.simulation;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.services.machine.ServicesFactory;
import org.consort.spi.ByteReader;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/** Flaws that are planted in the services of an {@link OperatorRun}. */
enum ReleaseFlaw {
    /** No flaw. */
    NONE,
    /** Releases are not told apart, so only the results of their calls are compared. */
    MIXED_RELEASES,
    /**
     * In addition, a node leaves without a checkpoint, and a new object replays the calls since the last checkpoint.
     */
    REPLAY,
    /** The same, and nothing stops a replay whose results differ. */
    UNCHECKED_REPLAY,
    /** The application keeps its rule in a field that is not final, so that the rule is no part of the release. */
    HIDDEN_RULE,
    /** A read-only call does not wait for a read point. */
    STALE_READS;

    private static final int REPLICATE = 2;

    boolean mixesReleases() {
        return this == MIXED_RELEASES || this == REPLAY || this == UNCHECKED_REPLAY;
    }

    /** The services model with this flaw. */
    ModelFactory services() {
        return this == NONE || this == MIXED_RELEASES || this == HIDDEN_RULE
                ? new ServicesFactory()
                : new WrappedFactory(new ServicesFactory()) {
                    @Override
                    public Model create(Settings settings, Group group) {
                        Model model = wrapped.create(settings, group);
                        return withMachine(model, context -> machine(model, context));
                    }
                };
    }

    private StateMachine machine(Model model, StateMachineContext context) {
        if (this == STALE_READS) {
            return model.machine(ForwardingContext.withStaleReads(context, 0));
        }
        StateMachine machine = model.machine(new ForwardingContext(context) {
            @Override
            public void submitUntilOrdered(ByteBuffer payload) {
                super.submitUntilOrdered(withoutFreshCheckpoint(payload));
            }
        });
        return new ForwardingMachine(machine) {
            @Override
            public CompletableFuture<?> prepareToLeave() {
                return CompletableFuture.completedFuture(null);
            }
        };
    }

    /** Clears the flag with which a new replica asks for a checkpoint. It follows the service's descriptor. */
    private static ByteBuffer withoutFreshCheckpoint(ByteBuffer payload) {
        byte[] entry = new byte[payload.remaining()];
        payload.duplicate().get(entry);
        ByteReader in = ByteReader.of(entry);
        if (in.getByte() == REPLICATE) {
            for (int texts = 0; texts < 3; texts++) {
                in.getText();
            }
            in.getFlag();
            in.getFlag();
            in.getList(1, ByteReader::getText);
            entry[in.position()] = 0;
        }
        return ByteBuffer.wrap(entry);
    }
}
