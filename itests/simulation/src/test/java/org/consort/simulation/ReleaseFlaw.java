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

/** Bugs that tests plant in the services of an {@link OperatorRun}. */
enum ReleaseFlaw {
    /** The correct implementation, without a planted bug. */
    NONE,
    /** All releases have the same name, so only a comparison of their call results can distinguish them. */
    MIXED_RELEASES,
    /**
     * Like {@code MIXED_RELEASES}. In addition, a node leaves without writing a checkpoint, so a new object replays the
     * calls since the last checkpoint.
     */
    REPLAY,
    /** Like {@code REPLAY}, and a replay is accepted even if its results differ. */
    UNCHECKED_REPLAY,
    /**
     * The application keeps its business rule in a non-final field, so that the rule is not part of the release's
     * fingerprint.
     */
    HIDDEN_RULE,
    /** A read-only call does not wait for a read point. */
    STALE_READS;

    private static final int REPLICATE = 2;

    boolean mixesReleases() {
        return this == MIXED_RELEASES || this == REPLAY || this == UNCHECKED_REPLAY;
    }

    /** Returns the services model with this flaw. */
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

    /**
     * Clears the flag with which a new replica requests a checkpoint. In the entry, the flag follows the service's
     * descriptor.
     */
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
