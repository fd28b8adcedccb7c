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
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.model.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group's whole replicated state at one index. It is taken on the group's thread, which is fast, and written on the
 * transfer executor.
 *
 * <p>A snapshot is a sequence of parts: the head, then one part for each unfinished large message, then one for each
 * model.
 */
public final class GroupSnapshot {

    private static final Logger LOG = LoggerFactory.getLogger(GroupSnapshot.class);
    private static final int VERSION = 7;
    private static final int HEAD_LIMIT_BYTES = 1 << 24;

    /**
     * The state without that of the models.
     *
     * @param epoch that the group is in
     * @param lastIndex the last entry that the state contains
     * @param stack that the group runs on
     * @param view the group's
     * @param vote the state of the vote on a stack change, as bytes
     * @param tables the version levels, the tables that detect duplicates, and the lineage, as bytes
     * @param partials large messages that are incomplete
     */
    public record Head(
            long epoch,
            long lastIndex,
            ProtocolStack stack,
            View view,
            byte[] vote,
            byte[] tables,
            List<Partial> partials) {}

    /** The state of which snapshots are taken. Group's thread. */
    public interface Source {
        /** The whole replicated state as it is now. */
        GroupSnapshot snapshot();

        /** The index of the last entry that the state contains. */
        long lastIndex();

        /** Which model has no state now because its bundle is being updated; empty if all have one. */
        Optional<String> missingModel();
    }

    private record Part(String name, Snapshot snapshot) {}

    private final Head head;
    private final List<Part> models = new ArrayList<>();
    private boolean discarded;

    private GroupSnapshot(Head head) {
        this.head = head;
    }

    /** Takes the state as it is now. Group's thread. */
    public static GroupSnapshot take(Head head, StateMachineLookup models) {
        GroupSnapshot snapshot = new GroupSnapshot(head);
        for (StateMachineLookup.Model model : models.enabled(VersionLevels.of(head))) {
            snapshot.models.add(new Part(model.name(), model.snapshot()));
        }
        return snapshot;
    }

    /** Puts together the snapshots of the models, by name. */
    public static GroupSnapshot of(Head head, Map<String, Snapshot> models) {
        GroupSnapshot snapshot = new GroupSnapshot(head);
        models.forEach((name, model) -> snapshot.models.add(new Part(name, model)));
        return snapshot;
    }

    /** Like {@link #of}, for states that were written already. The spools stay open. */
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

    /** Writes the snapshot. Transfer executor. */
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
     * The group's state does not fit into this JVM. Another attempt would only burden the other members, so this member
     * ends and says what to do.
     */
    public static void failOutOfMemory(MemberContext context) {
        String why = "the group's state needs more memory than this JVM's maximum heap ("
                + (context.environment().heapBytes() >> 20)
                + " MiB): raise -Xmx to what the other members have, and start the node again";
        LOG.error("CONSORT-H110 group={} member={} {}", context.name(), context.self(), why);
        context.execute(() -> context.finish(End.FAILED, why));
    }

    /** Reads all but the models' states. */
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

    /** Restores the models from any stream. */
    public static Head restore(InputStream in, StateMachineLookup models) throws IOException {
        return read(in, head -> models.check(VersionLevels.of(head)), (name, part) -> {
            StateMachineLookup.Model model = models.all().stream()
                    .filter(candidate -> candidate.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new IOException(VersionLevels.missingModelReason(name)));
            model.machine().restore(part);
        });
    }

    /** Receives the state of each model. */
    public interface ModelReader {
        /** Reads as much as it needs. */
        void read(String model, InputStream state) throws IOException;
    }

    /** Reads a whole snapshot. */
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
