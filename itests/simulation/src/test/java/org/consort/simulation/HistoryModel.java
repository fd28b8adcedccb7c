package org.consort.simulation;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Member;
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
import org.consort.spi.protocol.Tally;

/**
 * A state machine for tests that records every entry as text. Some entries have special effects: "vote" makes every
 * member answer with its name, "eject c" makes the members eject c, and "too much" makes every joiner run out of memory
 * when it restores the state.
 */
final class HistoryModel implements StateMachine {

    /** The model's API object. It gives access to the state machines of the current and all earlier incarnations. */
    static final class NodeModel implements Model {
        final List<HistoryModel> machines = new ArrayList<>();

        /** The number of snapshots that all state machines of this model have written. */
        int written;

        Consumer<StateMachineContext> atFirstView = context -> {};

        boolean supportsHandover;
        boolean closesStream;

        /** The name of the method that throws, or empty if none does. */
        String failsIn = "";

        void failIfIn(String method) {
            if (failsIn.equals(method)) {
                throw new NoSuchMethodError("planted");
            }
        }

        @Override
        public Object api() {
            return this;
        }

        @Override
        public StateMachine machine(StateMachineContext context) {
            failIfIn("machine");
            if (!machines.stream().allMatch(m -> m.stopped)) {
                throw new AssertionError("a machine is made while another is not stopped");
            }
            machines.add(new HistoryModel(this, context));
            return now();
        }

        HistoryModel now() {
            return machines.get(machines.size() - 1);
        }
    }

    public static final class Factory implements ModelFactory {
        WireVersion wire = WireVersion.FIRST;
        String failsIn = "";

        @Override
        public WireVersion wire() {
            return wire;
        }

        @Override
        public String name() {
            return "history";
        }

        @Override
        public Class<?> type() {
            return NodeModel.class;
        }

        @Override
        public Model create(Settings settings, Group group) {
            settings.allow(List.of("limit.bytes"));
            NodeModel model = new NodeModel();
            model.failsIn = failsIn;
            model.failIfIn("create");
            return model;
        }
    }

    final List<String> entries = new ArrayList<>();

    /** Runs on the thread that writes a snapshot. */
    Runnable whileSaving = () -> {};

    final Map<Long, Map<Integer, String>> tallies = new java.util.TreeMap<>();
    final List<Long> alarms = new ArrayList<>();
    final List<View> views = new ArrayList<>();
    final StateMachineContext context;
    boolean stopped;
    int received;
    /** The name of the method that throws a decoding error, or empty if none does. */
    String misreadsIn = "";
    /** True if writing a snapshot throws an exception. */
    boolean isUnreadable;

    /** Data that is written to a snapshot before the state. */
    Snapshot prefix = out -> {};
    /** True if {@link #snapshot} throws a {@code NoClassDefFoundError}. */
    boolean lacksClass;

    private final NodeModel node;

    private HistoryModel(NodeModel node, StateMachineContext context) {
        this.node = node;
        this.context = context;
    }

    CompletableFuture<Outcome<ByteBuffer>> add(String text) {
        return context.submit(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), Delivery.ATOMIC);
    }

    CompletableFuture<Outcome<ByteBuffer>> add(byte[] bytes) {
        return context.submit(ByteBuffer.wrap(bytes), Delivery.ATOMIC);
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        byte[] bytes = new byte[entry.length()];
        entry.payload().get(bytes);
        String text = bytes.length > 1000
                ? "large " + bytes.length + " " + java.util.Arrays.hashCode(bytes)
                : new String(bytes, StandardCharsets.UTF_8);
        entries.add(text);
        if (text.equals("vote")) {
            String name = context.group().self().name();
            context.answer(entry.index(), ByteBuffer.wrap(name.getBytes(StandardCharsets.UTF_8)));
        }
        if (text.startsWith("eject ")) {
            eject(text.split(" "));
        }
        if (text.equals("full heap at " + context.group().self().name())) {
            throw new HeapFull();
        }
        if (text.equals("boom")
                || text.equals("boom at " + context.group().self().name())) {
            throw new IllegalStateException("planted");
        }
        return entry.isLocal() ? ByteBuffer.wrap(("#" + entries.size()).getBytes(StandardCharsets.UTF_8)) : NOTHING;
    }

    /**
     * An out-of-memory error whose {@code toString} also throws the first three times, as if the heap were still full.
     */
    private static final class HeapFull extends OutOfMemoryError {
        private static final long serialVersionUID = 1L;
        private int failures = 3;

        @Override
        public String toString() {
            if (failures-- > 0) {
                throw this;
            }
            return "planted";
        }
    }

    /** Ejects a member. "eject c" is executed by all members, and "eject c but b" by all members except b. */
    private void eject(String[] words) {
        String own = context.group().self().name();
        if (words.length < 4 || !words[3].equals(own)) {
            Member meant = views.get(views.size() - 1).member(words[1]).orElseThrow();
            context.eject(meant.id(), "planted");
        }
    }

    @Override
    public void receive(Entry entry) {
        received++;
    }

    @Override
    public void tallied(Tally tally, long index) {
        decode("tallied");
        tally.answers()
                .forEach((ordinal, answer) -> tallies.computeIfAbsent(tally.voteId(), b -> new java.util.TreeMap<>())
                        .put(
                                ordinal,
                                StandardCharsets.UTF_8
                                        .decode(answer.duplicate())
                                        .toString()));
    }

    @Override
    public void alarm(long token) {
        decode("alarm");
        alarms.add(token);
    }

    @Override
    public void viewChanged(View view) {
        node.failIfIn("viewChanged");
        decode("viewChanged");
        views.add(view);
        if (views.size() == 1) {
            node.atFirstView.accept(context);
        }
    }

    @Override
    public Snapshot snapshot() {
        if (lacksClass) {
            throw new NoClassDefFoundError("planted");
        }
        return new Captured();
    }

    private final class Captured implements Snapshot {
        final List<String> copy = List.copyOf(entries);

        @Override
        public void writeTo(OutputStream out) throws IOException {
            if (isUnreadable) {
                throw new IllegalStateException("the history can't be read");
            }
            whileSaving.run();
            prefix.writeTo(out);
            node.written++;
            DataOutputStream data = new DataOutputStream(out);
            data.writeInt(copy.size());
            for (String entry : copy) {
                data.writeUTF(entry);
            }
            data.flush();
            if (node.closesStream) {
                data.close();
            }
        }
    }

    @Override
    public void restore(InputStream in) throws IOException {
        if (node.failsIn.equals("restore")) {
            throw new IOException("planted");
        }
        DataInputStream data = new DataInputStream(in);
        entries.clear();
        for (int i = data.readInt(); i > 0; i--) {
            entries.add(data.readUTF());
        }
        if (entries.contains("too much")) {
            throw new OutOfMemoryError("planted");
        }
    }

    @Override
    public boolean supportsHandover() {
        return node.supportsHandover;
    }

    @Override
    public void takeOver(Snapshot snapshot) {
        entries.addAll(((Captured) snapshot).copy);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    private void decode(String method) {
        if (misreadsIn.equals(method)) {
            ByteReader.of(new byte[1]).getLong();
        }
    }
}
