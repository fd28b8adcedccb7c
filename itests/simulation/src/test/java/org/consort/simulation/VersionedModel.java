package org.consort.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * One version of a model whose state is a hash. An entry is a single byte that holds the first version that supports
 * the operation. Each version level also changes the hash function.
 */
final class VersionedModel implements ModelFactory, Model {

    /** A planted bug. */
    enum Flaw {
        NONE,
        UNDECLARED_OPERATION,
        UNCHANGED_WIRE_VERSION,
        IGNORED_LEVEL,
        EARLY_START
    }

    private final int minor;
    private final Flaw flaw;
    private final BiConsumer<Long, Long> states;
    private StateMachineContext context;
    private boolean lies;

    /**
     * Creates one version of the model.
     *
     * @param states receives the index of each applied entry, and the hash after that entry
     */
    VersionedModel(int minor, Flaw flaw, BiConsumer<Long, Long> states) {
        this.minor = minor;
        this.flaw = flaw;
        this.states = states;
    }

    CompletableFuture<Outcome<ByteBuffer>> submit(int operation) {
        return context.submit(ByteBuffer.wrap(new byte[] {(byte) operation}), Delivery.ATOMIC);
    }

    /** Submits arbitrary bytes and bypasses the version level check, as a faulty member might. */
    void submitUnchecked(byte... payload) {
        lies = true;
        context.submit(ByteBuffer.wrap(payload), Delivery.ATOMIC);
        lies = false;
    }

    boolean hasStarted() {
        return context != null;
    }

    @Override
    public String name() {
        return "versioned";
    }

    @Override
    public Class<?> type() {
        return VersionedModel.class;
    }

    @Override
    public WireVersion wire() {
        return new WireVersion(1, flaw == Flaw.UNCHANGED_WIRE_VERSION ? 0 : minor);
    }

    @Override
    public int requiredLevel(ByteBuffer payload) {
        return lies || flaw == Flaw.UNDECLARED_OPERATION
                ? 0
                : ByteReader.of(payload).getByte();
    }

    @Override
    public Model create(Settings settings, Group group) {
        return this;
    }

    @Override
    public Object api() {
        return this;
    }

    @Override
    public StateMachine machine(StateMachineContext next) {
        context = next;
        return new Machine();
    }

    private final class Machine implements StateMachine {
        private long hash = flaw == Flaw.EARLY_START ? context.appliedIndex() : 0;
        private int level;

        @Override
        public ByteBuffer apply(Entry entry) {
            if (entry.length() == 1 && entry.payload().get() <= minor) {
                hash = 31 * hash + entry.index() + level;
                states.accept(entry.index(), hash);
            }
            return NOTHING;
        }

        @Override
        public void levelChanged(int now) {
            level = flaw == Flaw.IGNORED_LEVEL ? minor : now;
        }

        @Override
        public void viewChanged(View view) {
            hash = hash == 0 ? view.index() + 1 : hash;
        }

        @Override
        public Snapshot snapshot() {
            byte[] state = ByteBuffer.allocate(Long.BYTES).putLong(hash).array();
            return out -> out.write(state);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            hash = ByteBuffer.wrap(in.readAllBytes()).getLong();
        }
    }
}
