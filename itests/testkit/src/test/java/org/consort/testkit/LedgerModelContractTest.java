package org.consort.testkit;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.abstraction.AbstractionContract;
import org.consort.testkit.sim.SeededRandom;
import org.junit.jupiter.api.Test;

/**
 * Tests the abstraction contract itself. The contract must accept a correct model, and must catch a model that retains
 * a borrowed buffer and a model that retains the state of an earlier incarnation.
 */
class LedgerModelContractTest extends AbstractionContract {

    private enum Bug {
        NONE,
        KEEPS_BORROWED,
        KEEPS_STATE
    }

    @Override
    protected ModelFactory factory() {
        return new Factory(Bug.NONE);
    }

    @Override
    protected ByteBuffer payload(SeededRandom random) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, random.between(0, 50));
    }

    @Test
    void model_that_retains_a_borrowed_buffer_is_caught() {
        assertThrows(IllegalStateException.class, with(Bug.KEEPS_BORROWED)::machine_does_not_keep_borrowed_buffers);
    }

    @Test
    void model_that_retains_the_state_of_an_earlier_incarnation_is_caught() {
        assertThrows(AssertionError.class, with(Bug.KEEPS_STATE)::later_incarnation_starts_from_the_initial_state);
    }

    private static LedgerModelContractTest with(Bug bug) {
        return new LedgerModelContractTest() {
            @Override
            protected ModelFactory factory() {
                return new Factory(bug);
            }
        };
    }

    /** Creates counting models that have the given planted bug. */
    private record Factory(Bug bug) implements ModelFactory {
        @Override
        public String name() {
            return "ledger";
        }

        @Override
        public Class<?> type() {
            return Ledger.class;
        }

        @Override
        public Model create(Settings settings, Group group) {
            return new Ledger(bug, new TreeMap<>());
        }
    }

    /** The counting model. It also serves as its own API object, which the tests do not use. */
    private record Ledger(Bug bug, TreeMap<Long, Long> shared) implements Model {
        @Override
        public Object api() {
            return this;
        }

        @Override
        public StateMachine machine(StateMachineContext context) {
            return new Machine(bug == Bug.KEEPS_BORROWED, bug == Bug.KEEPS_STATE ? shared : new TreeMap<>());
        }
    }

    /**
     * A state machine that counts how often each payload value occurs. With the planted bug {@code keeps}, it retains
     * the last entry's borrowed payload and reads it later, when it takes a snapshot.
     */
    private static final class Machine implements StateMachine {
        private final boolean keeps;
        private final TreeMap<Long, Long> counts;
        private Optional<Entry> kept = Optional.empty();

        Machine(boolean keeps, TreeMap<Long, Long> counts) {
            this.keeps = keeps;
            this.counts = counts;
        }

        @Override
        public ByteBuffer apply(Entry entry) {
            counts.merge(entry.payload().getLong(0), 1L, Long::sum);
            kept = Optional.of(entry);
            return NOTHING;
        }

        @Override
        public void viewChanged(View view) {}

        @Override
        public Snapshot snapshot() {
            TreeMap<Long, Long> copy = new TreeMap<>(counts);
            long last = keeps ? kept.map(e -> e.payload().getLong(0)).orElse(0L) : 0;
            return out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(copy.size());
                for (Map.Entry<Long, Long> count : copy.entrySet()) {
                    data.writeLong(count.getKey());
                    data.writeLong(count.getValue() + last);
                }
            };
        }

        @Override
        public void restore(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            counts.clear();
            int size = data.readInt();
            if (size < 0) {
                throw new EOFException("a negative size");
            }
            for (int i = 0; i < size; i++) {
                counts.put(data.readLong(), data.readLong());
            }
        }
    }
}
