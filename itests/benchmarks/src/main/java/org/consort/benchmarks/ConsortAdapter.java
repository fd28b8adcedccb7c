package org.consort.benchmarks;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Member;
import org.consort.Node;
import org.consort.Outcome;
import org.consort.Statistics;
import org.consort.View;
import org.consort.database.Database;
import org.consort.processes.Await;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * Adapts Consort over TCP, with the delivery level {@code ATOMIC}. Deliveries are recorded by a state machine that
 * applies the log, on the group's thread.
 */
final class ConsortAdapter implements ProductAdapter {

    static final Set<String> OPTIONS = Set.of("policy", "bootstrap", "transport", "security", "state", "mib");

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(45);

    private final Node node;
    private final Group group;
    private final Tap tap;
    private final Options options;
    /** Wraps the array that the sending thread reuses for every submission. */
    private ByteBuffer submitted = ByteBuffer.allocate(0);

    private ConsortAdapter(MemberLocation location, String protocol, Sink sink)
            throws ExecutionException, InterruptedException, IOException {
        node = Node.start(ConsortSettings.node(location));
        options = location.options();
        tap = new Tap(sink);
        group = node.join(ConsortSettings.group(location, protocol), tap);
        group.joined().get();
        Await.until(STARTUP_TIMEOUT, "a view of all", () -> group.view().size() == location.members());
        Await.until(STARTUP_TIMEOUT, "a leader", () -> ConsortSettings.knowsLeader(group));
    }

    /** Returns a factory for members that use the given protocol. */
    static Factory over(String protocol) {
        return (location, sink) -> new ConsortAdapter(location, protocol, sink);
    }

    @Override
    public void submit(byte[] message) {
        if (submitted.array() != message) {
            submitted = ByteBuffer.wrap(message);
        }
        CompletableFuture<Outcome<ByteBuffer>> outcome = tap.context().submit(submitted, Delivery.ATOMIC);
        if (outcome.isDone() && outcome.join() instanceof Outcome.NotExecuted<?> rejected) {
            throw new IllegalStateException(rejected.detail());
        }
    }

    @Override
    public boolean isLeader() {
        return ConsortSettings.isLeader(group);
    }

    @Override
    public boolean isYoungest() {
        List<Member> members = group.view().members();
        return members.get(members.size() - 1).id().equals(group.self());
    }

    @Override
    public Optional<LargeState> largeState() {
        int mebibytes = Math.toIntExact(options.number("mib", 1024));
        return Optional.ofNullable(options.words().get("state")).map(kind -> LargeState.of(kind, group, mebibytes));
    }

    @Override
    public Map<String, Long> disruptions() {
        Statistics statistics = group.statistics();
        return Map.of(
                "elections", statistics.number(group.stack().protocol() + ".term", 0),
                "view_changes", group.view().number(),
                "bypasses", statistics.number("ring.bypasses", 0));
    }

    @Override
    public Optional<ReplicatedMap> map() throws ExecutionException, InterruptedException {
        return Optional.of(new DatabaseMap(group.get(Database.class)));
    }

    @Override
    public boolean copiesOnSubmit() {
        return true;
    }

    @Override
    public void close() {
        node.close();
    }

    /** A stateless model that only observes the applied entries. */
    private static final class Tap implements ModelFactory, Model {

        private final Sink sink;
        private final AtomicReference<Optional<StateMachineContext>> context = new AtomicReference<>(Optional.empty());

        Tap(Sink sink) {
            this.sink = sink;
        }

        @Override
        public String name() {
            return "bench";
        }

        @Override
        public Class<?> type() {
            return Tap.class;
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
        public StateMachine machine(StateMachineContext ofIncarnation) {
            context.set(Optional.of(ofIncarnation));
            return new Machine(this);
        }

        StateMachineContext context() {
            return requireNonNull(context.get()).orElseThrow();
        }
    }

    private static final class Machine implements StateMachine {

        private final Tap tap;
        private byte[] buffer = new byte[1 << 17];

        Machine(Tap tap) {
            this.tap = tap;
        }

        @Override
        public ByteBuffer apply(Entry entry) {
            int length = entry.length();
            if (buffer.length < length) {
                buffer = new byte[length];
            }
            entry.slab().bytes().get(entry.offset(), buffer, 0, length);
            tap.sink.deliver(buffer, 0, length);
            return NOTHING;
        }

        @Override
        public void viewChanged(View view) {}

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }
}
