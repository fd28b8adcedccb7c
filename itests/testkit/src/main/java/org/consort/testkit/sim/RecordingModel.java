package org.consort.testkit.sim;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.SubmissionTag;

/**
 * The model through which a {@link ClusterSim} observes the log. Its state is a digest of all entries, and it records
 * deliveries and views in the run's history.
 */
final class RecordingModel implements StateMachine {

    /** Creates the recording models of a simulation. */
    record Factory(ClusterSim sim) implements ModelFactory {
        @Override
        public String name() {
            return "recorder";
        }

        @Override
        public Class<?> type() {
            return NodeModel.class;
        }

        @Override
        public Model create(Settings settings, Group group) {
            return new NodeModel(sim);
        }
    }

    /** The model and its API object, which gives access to the recorder of the current incarnation. */
    static final class NodeModel implements Model {
        private final ClusterSim sim;
        private Optional<RecordingModel> now = Optional.empty();

        private NodeModel(ClusterSim sim) {
            this.sim = sim;
        }

        RecordingModel now() {
            return now.orElseThrow();
        }

        @Override
        public Object api() {
            return this;
        }

        @Override
        public StateMachine machine(StateMachineContext context) {
            RecordingModel next = new RecordingModel(sim, context);
            now = Optional.of(next);
            return next;
        }
    }

    /** A snapshot that may be written or taken over only once. */
    private static final class Captured implements Snapshot {
        final RecordingModel source;
        final long index;
        final long digest;
        final long count;
        private boolean isUsed;

        Captured(RecordingModel source) {
            this.source = source;
            this.index = source.lastIndex;
            this.digest = source.state;
            this.count = source.entries;
        }

        void use() {
            if (isUsed) {
                source.sim.fail("a snapshot of " + source.self + " was used twice, or after it was closed");
            }
            isUsed = true;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            use();
            DataOutputStream data = new DataOutputStream(out);
            data.writeLong(index);
            data.writeLong(digest);
            data.writeLong(count);
            data.flush();
        }

        @Override
        public void close() {
            isUsed = true;
        }
    }

    private final ClusterSim sim;
    private final StateMachineContext context;
    private final MemberId self;
    private Optional<View> view = Optional.empty();
    private long lastIndex;
    private long state = 1;
    private long entries;
    private boolean isStopped;

    private RecordingModel(ClusterSim sim, StateMachineContext context) {
        this.sim = sim;
        this.context = context;
        this.self = context.group().self();
    }

    StateMachineContext context() {
        return context;
    }

    Optional<View> view() {
        return view;
    }

    String describe() {
        return "view " + view.map(v -> v.number() + "" + v.members()).orElse("none") + " last=" + lastIndex
                + " entries=" + entries;
    }

    long state() {
        return state;
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        SubmissionTag tag = read(entry);
        lastIndex = entry.index();
        entries++;
        state = Payloads.mix(state, Payloads.digest(tag));
        record(entry, tag);
        return entry.isLocal() ? ByteBuffer.allocate(Long.BYTES).putLong(0, state) : NOTHING;
    }

    @Override
    public void receive(Entry entry) {
        record(entry, read(entry));
    }

    @Override
    public void viewChanged(View next) {
        boolean first = view.isEmpty();
        lastIndex = Math.max(lastIndex, next.index());
        if (first && !next.contains(self)) {
            return;
        }
        boolean known = view.filter(next::equals).isPresent() || first && sim.hasRecorded(self, next);
        view = Optional.of(next);
        if (known) {
            // The view is already recorded, because this version of the model took over in the middle of an
            // incarnation.
            return;
        }
        sim.recordEvent(
                first && sim.begins(self) ? new Event.Began(self, next) : new Event.Installed(self, next, state));
    }

    @Override
    public Snapshot snapshot() {
        return new Captured(this);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        adopt(data.readLong(), data.readLong(), data.readLong());
    }

    @Override
    public boolean supportsHandover() {
        return true;
    }

    @Override
    public void takeOver(Snapshot snapshot) {
        Captured captured = (Captured) snapshot;
        captured.use();
        if (!captured.source.isStopped || captured.source.lastIndex != captured.index) {
            sim.fail(self + " took over the state of a machine that was still running, or had applied more");
        }
        adopt(captured.index, captured.digest, captured.count);
    }

    private void adopt(long index, long digest, long count) {
        lastIndex = index;
        state = digest;
        entries = count;
        sim.recordEvent(new Event.Adopted(self, lastIndex, state));
    }

    @Override
    public void stop() {
        isStopped = true;
        sim.recordEvent(new Event.Stopped(self));
    }

    private void record(Entry entry, SubmissionTag tag) {
        sim.recordEvent(new Event.Delivered(self, tag, entry.index(), 1, entry.epoch(), state));
    }

    private SubmissionTag read(Entry entry) {
        SubmissionTag tag = Payloads.read(entry.payload())
                .orElseThrow(() -> new IllegalStateException("an entry's bytes differ from those submitted"));
        if (!tag.origin().equals(entry.sender())
                || entry.isLocal() != tag.origin().equals(self)) {
            throw new IllegalStateException(tag + " has the wrong sender " + entry.sender());
        }
        return tag;
    }
}
