package org.consort.control.machine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.Member;
import org.consort.models.ByteStreamReader;
import org.consort.models.SnapshotFormat;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The state of the state machine at one index: history, members, pending changes, handler states. Immutable.
 *
 * <p>Serialized as the core, the state and backlog of each type, and the progress of the checkpoints. Each part is
 * preceded by its length.
 */
record SavedState(
        HashChain.Tip tip,
        List<HashChain.Link> links,
        List<Member> members,
        ByteBuffer pendingChanges,
        List<SavedHandlerState> types,
        Map<String, CheckpointProgress> checkpoints) {

    private static final SnapshotFormat FORMAT = new SnapshotFormat(ControlFactory.NAME, 0x43504331);
    private static final long HANDLER_SECONDS = 30;

    /**
     * Encodes the core of the state: history, members and pending changes. The bytes are identical at all members that
     * retain the same number of history records.
     */
    ByteBuffer core() {
        ByteWriter out = new ByteWriter(4096 + pendingChanges.remaining() + 160 * links.size());
        out.putLong(tip.count()).putRaw(tip.hash()).putList(links, ValueCodec::link);
        return out.putList(members, ValueCodec::viewMember)
                .putRaw(pendingChanges)
                .buffer();
    }

    /**
     * Writes the state to a stream. Waits for handlers that are still busy with earlier decisions.
     *
     * @throws IOException if the stream fails, or a handler does not return its state
     */
    void writeTo(OutputStream stream) throws IOException {
        FORMAT.write(stream, out -> {
            out.putSection(core());
            out.fields().putInt(types.size());
            for (SavedHandlerState saved : types) {
                SavedHandlerState type = awaitUsable(saved);
                out.putSection(describe(type));
                if (type.state().isPresent()) {
                    out.putBytes(await(type.type(), type.state().get()));
                }
                for (CommittedChange change : type.backlog()) {
                    ByteWriter section = new ByteWriter(change.sizeBytes());
                    change.write(section);
                    out.putSection(section.buffer());
                }
            }
            out.fields().putInt(checkpoints.size());
            for (var type : checkpoints.entrySet()) {
                out.putSection(new ByteWriter().putText(type.getKey()).buffer());
                type.getValue().write(out);
            }
        });
    }

    /**
     * Reads a saved state.
     *
     * @throws IOException if it is truncated or malformed
     */
    static SavedState readFrom(InputStream stream) throws IOException {
        return FORMAT.read(stream, SavedState::read);
    }

    private static SavedState read(ByteStreamReader in) throws IOException {
        ByteReader core = in.getSection(Limits.CORE_BYTES);
        List<SavedHandlerState> types = new ArrayList<>();
        HashChain.Tip tip = new HashChain.Tip(core.getLong(), ValueCodec.hash(core));
        List<HashChain.Link> links = core.getList(Limits.RECORDS, ValueCodec::link);
        checkLinks(tip, links);
        List<Member> members = core.getList(Limits.TARGETS, ValueCodec::viewMember);
        ByteBuffer pendingChanges = core.getRestView();
        readPending(pendingChanges);
        // Allow more types than the limit, because handlers that are registered before a node has joined can exceed it.
        for (int left = in.count(Limits.TYPES * Limits.TARGETS); left > 0; left--) {
            types.add(readType(in));
        }
        Map<String, CheckpointProgress> checkpoints = new TreeMap<>();
        for (int left = in.count(Limits.TYPES); left > 0; left--) {
            checkpoints.put(
                    in.getSection(ByteReader.TEXT_LIMIT).getText(ChangeProposal.NAME_BYTES),
                    CheckpointProgress.read(in));
        }
        return new SavedState(tip, links, members, pendingChanges, types, checkpoints);
    }

    /** Decodes the pending changes. Each call returns new objects. */
    List<PendingChange> readPending() {
        return readPending(pendingChanges);
    }

    static ByteBuffer writePending(Iterable<PendingChange> pending, int count) {
        ByteWriter out = new ByteWriter(64).putInt(count);
        pending.forEach(p -> p.write(out));
        return out.buffer();
    }

    private static List<PendingChange> readPending(ByteBuffer bytes) {
        ByteReader in = ByteReader.of(bytes);
        List<PendingChange> pending = in.getList(Limits.PENDING, PendingChange::read);
        in.atEnd();
        for (int i = 1; i < pending.size(); i++) {
            if (pending.get(i - 1).index() >= pending.get(i).index()) {
                throw new MalformedException("changes out of order");
            }
        }
        return pending;
    }

    private static void checkLinks(HashChain.Tip tip, List<HashChain.Link> links) {
        long expected = tip.count() - links.size() + 1;
        boolean sealed =
                links.isEmpty() || Arrays.equals(links.get(links.size() - 1).hash(), tip.hash());
        for (HashChain.Link link : links) {
            sealed &= link.number() == expected++;
        }
        if (!sealed || tip.count() < links.size()) {
            throw new MalformedException("history does not end at its head");
        }
    }

    private static ByteBuffer describe(SavedHandlerState type) {
        ByteWriter out = new ByteWriter(64).putText(type.type());
        return out.putFlag(type.state().isPresent())
                .putInt(type.backlog().size())
                .buffer();
    }

    private static SavedHandlerState readType(ByteStreamReader in) throws IOException {
        ByteReader description = in.getSection(ByteReader.TEXT_LIMIT);
        String name = description.getText(ChangeProposal.NAME_BYTES);
        boolean hasState = description.getFlag();
        int changes = description.getInt(0, Integer.MAX_VALUE);
        description.atEnd();
        Optional<CompletableFuture<byte[]>> state = Optional.empty();
        if (hasState) {
            state = Optional.of(CompletableFuture.completedFuture(in.getBytes(Limits.STATE_BYTES)));
        }
        List<CommittedChange> backlog = new ArrayList<>();
        while (backlog.size() < changes) {
            backlog.add(CommittedChange.read(in.getSection(Limits.STATE_BYTES)));
        }
        return new SavedHandlerState(name, state, backlog);
    }

    private static SavedHandlerState awaitUsable(SavedHandlerState saved) throws IOException {
        try {
            if (saved.state().isPresent()) {
                await(saved.type(), saved.state().get());
            }
            return saved;
        } catch (IOException e) {
            return saved.fallback().orElseThrow(() -> e);
        }
    }

    private static byte[] await(String type, CompletableFuture<byte[]> state) throws IOException {
        try {
            byte[] bytes = Blocking.get(state, HANDLER_SECONDS, TimeUnit.SECONDS);
            if (bytes.length > Limits.STATE_BYTES) {
                throw new IOException("handler of change type '" + type + "' has a state of " + bytes.length
                        + " bytes; the limit is " + Limits.STATE_BYTES);
            }
            return bytes;
        } catch (ExecutionException e) {
            throw new IOException("handler of change type '" + type + "' can't return its state: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(
                    "handler of change type '" + type + "' has been busy for more than " + HANDLER_SECONDS
                            + " seconds and can't return its state",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while the state of '" + type + "' was written", e);
        }
    }
}
