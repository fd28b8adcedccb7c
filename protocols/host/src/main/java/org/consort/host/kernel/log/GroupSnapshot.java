package org.consort.host.kernel.log;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.runtime.Spool;
import org.consort.host.base.wire.StreamFraming;
import org.consort.host.base.wire.UnknownFormatException;
import org.consort.host.base.wire.ViewCodec;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.Reassembler.Partial;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.model.Snapshot;
import org.slf4j.Logger;

/**
 * A snapshot of a group's whole replicated state at one log index. It is taken on the group's thread, which is fast,
 * and written on the transfer executor.
 *
 * <p>A snapshot is a sequence of parts: the head, then one part for each unfinished large message, then one for each
 * model.
 */
public final class GroupSnapshot {

    private static final Logger LOG = PlainTextLogger.of(GroupSnapshot.class);
    private static final int VERSION = 7;
    private static final int HEAD_LIMIT_BYTES = 1 << 24;

    /**
     * The host's part of a snapshot, which is everything except the state of the models.
     *
     * @param epoch the epoch that the group is in
     * @param lastIndex the index of the last entry that the state contains
     * @param stack the stack that the group runs on
     * @param view the group's view
     * @param vote the encoded state of the vote on a stack change
     * @param tables the encoded version levels, tables for duplicate detection, and lineage
     * @param partials the large messages that are not completely reassembled yet
     */
    public record Head(
            long epoch,
            long lastIndex,
            ProtocolStack stack,
            View view,
            byte[] vote,
            byte[] tables,
            List<Partial> partials) {
        /** Returns the head of the same state on another stack. */
        public Head withStack(ProtocolStack other) {
            return new Head(epoch, lastIndex, other, view, vote, tables, partials);
        }
    }

    /** The live state from which snapshots are taken. Used on the group's thread. */
    public interface Source {
        /** Takes a snapshot of the whole replicated state. */
        GroupSnapshot snapshot();

        /** Returns the index of the last entry that the state contains. */
        long lastIndex();

        /**
         * Returns a message about a model that can't take a snapshot now because its bundle is being updated, or empty
         * if all models can.
         */
        Optional<String> missingModel();
    }

    private record Part(String name, Snapshot snapshot) {}

    private final Head head;
    private final List<Part> models = new ArrayList<>();
    private boolean discarded;

    private GroupSnapshot(Head head) {
        this.head = head;
    }

    /** Takes a snapshot of the current state. Must be called on the group's thread. */
    public static GroupSnapshot take(Head head, StateMachineLookup models) {
        GroupSnapshot snapshot = new GroupSnapshot(head);
        for (StateMachineLookup.Model model : models.enabled(VersionLevels.of(head))) {
            snapshot.models.add(new Part(model.name(), model.snapshot()));
        }
        return snapshot;
    }

    /** Assembles a group snapshot from a head and the snapshots of the models, by name. */
    public static GroupSnapshot of(Head head, Map<String, Snapshot> models) {
        GroupSnapshot snapshot = new GroupSnapshot(head);
        models.forEach((name, model) -> snapshot.models.add(new Part(name, model)));
        return snapshot;
    }

    /** Like {@link #of}, for model states that were already written to spools. The spools stay open. */
    public static GroupSnapshot ofSpools(Head head, Map<String, Spool> models) {
        Map<String, Snapshot> parts = new TreeMap<>();
        models.forEach((name, spool) -> parts.put(name, out -> spool.open().transferTo(out)));
        return of(head, parts);
    }

    /** Releases the snapshot, whether it was written or not. */
    public void discard() {
        if (!discarded) {
            discarded = true;
            models.forEach(model -> model.snapshot().close());
        }
    }

    /** Writes the snapshot, and then releases it. Runs on the transfer executor. */
    public void writeTo(OutputStream out) throws IOException {
        try {
            StreamFraming.write(out, head());
            for (Partial partial : head.partials()) {
                try (OutputStream part = StreamFraming.to(out)) {
                    part.write(partial.bytes(), 0, partial.received());
                }
            }
            for (Part model : models) {
                try (OutputStream part = StreamFraming.to(out)) {
                    model.snapshot().writeTo(part);
                }
            }
        } finally {
            discard();
        }
    }

    private byte[] head() {
        ByteWriter out = new ByteWriter().putByte(VERSION).putLong(head.epoch()).putLong(head.lastIndex());
        ProtocolStack stack = head.stack();
        out.putText(stack.protocol()).putText(stack.transport()).putTexts(stack.settings());
        ViewCodec.write(out, head.view());
        out.putBytes(head.vote()).putBytes(head.tables());
        out.putInt(head.partials().size());
        head.partials().forEach(p -> out.putInt(p.ordinal()).putInt(p.whole()).putInt(p.received()));
        ViewCodec.texts(out, models.stream().map(Part::name).toList());
        return out.toBytes();
    }

    /**
     * Ends this member with advice for the operator, because the group's state does not fit into this JVM's heap.
     * Another attempt to join would only burden the other members.
     */
    public static void failOutOfMemory(MemberContext context) {
        String why = "the group's state needs more memory than this JVM's maximum heap ("
                + (context.environment().heapBytes() >> 20)
                + " MiB): raise -Xmx to what the other members have, and start the node again";
        LOG.error("CONSORT-H110 group={} member={} {}", context.name(), context.self(), why);
        context.execute(() -> context.finish(End.FAILED, why));
    }

    /** Reads the head of a snapshot, which is everything except the models' states. */
    public static Head readHead(InputStream in) throws IOException {
        try {
            InputStream headPart = StreamFraming.from(in);
            byte[] bytes = headPart.readNBytes(HEAD_LIMIT_BYTES);
            StreamFraming.skip(headPart);
            return readHead(ByteReader.of(bytes), in, new ArrayList<>());
        } catch (MalformedException e) {
            throw new IOException("the snapshot is malformed: " + e.getMessage(), e);
        }
    }

    /** Restores the models' state machines from a snapshot stream, and returns the snapshot's head. */
    public static Head restore(InputStream in, StateMachineLookup models) throws IOException {
        return read(in, head -> models.check(VersionLevels.of(head)), (name, part) -> {
            StateMachineLookup.Model model = models.all().stream()
                    .filter(candidate -> candidate.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IOException(VersionLevels.missingModelReason(name)));
            models.restore(model, part);
        });
    }

    /** Receives the state of each model. */
    public interface ModelReader {
        /** Reads as much of one model's state as it needs. The rest is skipped. */
        void read(String model, InputStream state) throws IOException;
    }

    /** Reads a whole snapshot, passes each model's state to the reader, and returns the head. */
    public static Head read(InputStream in, ModelReader reader) throws IOException {
        return read(in, head -> Optional.empty(), reader);
    }

    private static Head read(InputStream in, Function<Head, Optional<String>> check, ModelReader reader)
            throws IOException {
        try {
            InputStream headPart = StreamFraming.from(in);
            byte[] bytes = headPart.readNBytes(HEAD_LIMIT_BYTES);
            StreamFraming.skip(headPart);
            List<String> names = new ArrayList<>();
            Head head = readHead(ByteReader.of(bytes), in, names);
            Optional<String> refusal = check.apply(head);
            if (refusal.isPresent()) {
                throw new IOException(refusal.get());
            }
            for (String name : names) {
                InputStream part = StreamFraming.from(in);
                reader.read(name, part);
                StreamFraming.skip(part);
            }
            return head;
        } catch (MalformedException e) {
            throw new IOException("the snapshot is malformed: " + e.getMessage(), e);
        }
    }

    private static Head readHead(ByteReader head, InputStream in, List<String> names) throws IOException {
        int version = head.getByte();
        if (version != VERSION) {
            throw new UnknownFormatException("the snapshot", "group state " + version, "group state " + VERSION);
        }
        long epoch = head.getLong();
        long lastIndex = head.getLong();
        ProtocolStack stack = new ProtocolStack(head.getText(), head.getText(), head.getTexts());
        View view = ViewCodec.readView(head);
        byte[] vote = head.getBytes(HEAD_LIMIT_BYTES);
        byte[] tables = head.getBytes(HEAD_LIMIT_BYTES);
        List<Partial> partials = new ArrayList<>();
        int count = head.count(Integer.MAX_VALUE, 3 * Integer.BYTES);
        for (int i = 0; i < count; i++) {
            int ordinal = head.getInt();
            int whole = head.getInt();
            int received = head.getInt();
            InputStream part = StreamFraming.from(in);
            byte[] bytes = part.readNBytes(received);
            StreamFraming.skip(part);
            if (bytes.length != received || whole < received) {
                throw new IOException("an unfinished message of " + received + " bytes is truncated");
            }
            partials.add(new Partial(ordinal, whole, received, bytes));
        }
        names.addAll(ViewCodec.texts(head));
        head.atEnd();
        return new Head(epoch, lastIndex, stack, view, vote, tables, partials);
    }
}
