package org.consort.testkit.abstraction;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.testkit.sim.SlabLedger;

/**
 * Holds a model under test and the state machine of its current incarnation. A test drives the model through this class
 * instead of through a host.
 */
final class TestedModel {

    static final View VIEW = view(1, 1, 2);

    /** One incarnation: its machine, and the context that records the machine's requests. */
    private record Incarnation(RecordingContext context, StateMachine machine) {}

    private final SlabLedger slabs = new SlabLedger();
    private final StubGroup group = new StubGroup(this::self, () -> VIEW, this::api);
    private final Model model;
    private Optional<Incarnation> incarnation = Optional.empty();
    private int incarnations;

    /** Creates the model under test, without creating its state machine yet. */
    TestedModel(ModelFactory factory, Map<String, String> settings) {
        model = factory.create(new Settings("contract", settings), group);
    }

    static View view(long number, long index, int members) {
        List<Member> list = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            list.add(new Member(i, new MemberId(String.valueOf((char) ('a' + i)), 1), Map.of(), Map.of()));
        }
        return new View(9, number, index, View.Policy.MAJORITY, List.of(), members, list);
    }

    /**
     * Returns this member's identity. In the first incarnation, it is the oldest member of the view. Each later
     * incarnation has a new identity, which is not in that view.
     */
    private MemberId self() {
        return new MemberId(VIEW.oldest().name(), Math.max(1, incarnations));
    }

    Object api() {
        return model.api();
    }

    /** Begins the first incarnation, or the next one after {@link #end}. */
    TestedModel begin() {
        incarnations++;
        RecordingContext context = new RecordingContext(group);
        incarnation = Optional.of(new Incarnation(context, model.machine(context)));
        return this;
    }

    /**
     * Applies a first view with only this incarnation. Until a machine is in the view, it must assume that it is
     * replaying the log.
     */
    void bootstrap() {
        machine()
                .viewChanged(new View(
                        9,
                        1,
                        1,
                        View.Policy.MAJORITY,
                        List.of(),
                        1,
                        List.of(new Member(0, self(), Map.of(), Map.of()))));
    }

    /**
     * Ends the incarnation as the host does, and returns its context, with which the test can still complete the
     * incarnation's pending work.
     */
    RecordingContext end() {
        RecordingContext context = context();
        context.end();
        machine().stop();
        return context;
    }

    /** Begins the next incarnation with the state of the present one, as the host does when a node rejoins. */
    void handOver() {
        try (Snapshot snapshot = machine().snapshot()) {
            end().settle();
            begin().machine().takeOver(snapshot);
        }
    }

    StateMachine machine() {
        return incarnation.orElseThrow().machine();
    }

    RecordingContext context() {
        return incarnation.orElseThrow().context();
    }

    /**
     * Applies an entry that another member submitted. The entry's bytes are overwritten as soon as the call returns.
     */
    void apply(long index, int ordinal, ByteBuffer payload) {
        Slab slab = slabs.make(payload.remaining() + 7);
        slab.bytes().put(3, payload, payload.position(), payload.remaining());
        machine().apply(new Borrowed(index, ordinal, slab, 3, payload.remaining()));
        slab.release();
    }

    long held() {
        return slabs.held();
    }

    void inspect() {
        slabs.inspect();
    }

    byte[] state() {
        return write(machine().snapshot());
    }

    static byte[] write(Snapshot snapshot) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            snapshot.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        snapshot.close();
        return out.toByteArray();
    }

    void restore(byte[] bytes) throws IOException {
        machine().restore(new ByteArrayInputStream(bytes));
    }

    /** An entry whose bytes belong to the caller. */
    private record Borrowed(long index, int ordinal, Slab slab, int offset, int length) implements Entry {
        @Override
        public long epoch() {
            return 1;
        }

        @Override
        public MemberId sender() {
            return VIEW.members().get(ordinal).id();
        }

        @Override
        public boolean isLocal() {
            return false;
        }

        @Override
        public ByteBuffer payload() {
            return slab.slice(offset, length).asReadOnlyBuffer();
        }
    }
}
