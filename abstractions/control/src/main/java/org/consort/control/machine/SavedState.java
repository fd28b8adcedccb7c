package org.consort.control.machine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consort.Member;

/**
 * The state of the state machine at one index: history, members, pending changes, handler states. Immutable.
 *
 * <p>Serialized as version, core, number of types, and for each type its description and its state. Each part is preceded by
 * its length.
 */
record SavedState(
        HashChain.Tip tip,
        List<HashChain.Link> links,
        List<Member> members,
        ByteBuffer pendingChanges,
        List<SavedHandlerState> types) {

    private static final int VERSION = 1;
    private static final long HANDLER_SECONDS = 30;

    /** The replicated part: the same bytes at all members that keep the same number of records. */
    ByteBuffer core() {
        RequestWriter out = new RequestWriter(4096 + pendingChanges.remaining() + 160 * links.size());
        out.i64(tip.count()).rest(ByteBuffer.wrap(tip.hash())).each(links, ValueCodec::link);
        return out.each(members, ValueCodec::viewMember).rest(pendingChanges).done();
    }

    /**
     * Writes the state to a stream. Waits for handlers that are still busy with earlier decisions.
     *
     * @throws IOException if the stream fails, or a handler does not return its state
     */
    void writeTo(OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(stream);
        out.writeByte(VERSION);
        section(out, core());
        out.writeInt(types.size());
        for (SavedHandlerState type : types) {
            section(out, describe(type));
            if (type.state().isPresent()) {
                section(out, ByteBuffer.wrap(await(type.type(), type.state().get())));
            }
        }
        out.flush();
    }

    /**
     * Reads a saved state.
     *
     * @throws IOException if it is truncated or malformed
     */
    static SavedState readFrom(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        int version = in.readUnsignedByte();
        if (version != VERSION) {
            throw new IOException(
                    "snapshot of version " + version + " of peer-to-peer control; this member reads " + VERSION);
        }
        try {
            RequestReader core = new RequestReader(section(in, Limits.CORE_BYTES));
            List<SavedHandlerState> types = new ArrayList<>();
            HashChain.Tip tip = new HashChain.Tip(core.i64(), ValueCodec.hash(core));
            List<HashChain.Link> links = core.each(Limits.RECORDS, ValueCodec::link);
            checkLinks(tip, links);
            List<Member> members = core.each(Limits.TARGETS, ValueCodec::viewMember);
            ByteBuffer pendingChanges = core.rest();
            readPending(pendingChanges);
            int count = in.readInt();
            if (count < 0 || count > Limits.TYPES) {
                throw new MalformedException(count + " types");
            }
            for (int i = 0; i < count; i++) {
                types.add(readType(in));
            }
            return new SavedState(tip, links, members, pendingChanges, types);
        } catch (MalformedException e) {
            throw new IOException("malformed snapshot of peer-to-peer control: " + e.getMessage(), e);
        }
    }

    /** The pending changes, as new objects on each call. */
    List<PendingChange> readPending() {
        return readPending(pendingChanges);
    }

    static ByteBuffer writePending(Iterable<PendingChange> pending, int count) {
        RequestWriter out = new RequestWriter(64).i32(count);
        pending.forEach(p -> p.write(out));
        return out.done();
    }

    private static List<PendingChange> readPending(ByteBuffer bytes) {
        RequestReader in = new RequestReader(bytes);
        List<PendingChange> pending = in.each(Limits.PENDING, PendingChange::read);
        in.end();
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
        RequestWriter out = new RequestWriter(64).text(type.type());
        out.u8((type.state().isPresent() ? 1 : 0) | (type.missed() ? 2 : 0));
        return out.each(type.backlog(), (o, committed) -> committed.write(o)).done();
    }

    private static SavedHandlerState readType(DataInputStream in) throws IOException {
        RequestReader description = new RequestReader(section(in, 2 * Limits.BACKLOG_BYTES + Limits.ENTRY_BYTES));
        String name = description.text(ChangeProposal.NAME_BYTES);
        int flags = description.u8();
        List<CommittedChange> backlog = description.each(Limits.BACKLOG_BYTES, CommittedChange::read);
        description.end();
        Optional<CompletableFuture<byte[]>> state = Optional.empty();
        if ((flags & 1) != 0) {
            state = Optional.of(CompletableFuture.completedFuture(
                    section(in, Limits.STATE_BYTES).array()));
        }
        return new SavedHandlerState(name, state, backlog, (flags & 2) != 0);
    }

    private static byte[] await(String type, CompletableFuture<byte[]> state) throws IOException {
        try {
            byte[] bytes = state.get(HANDLER_SECONDS, TimeUnit.SECONDS);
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

    private static void section(DataOutputStream out, ByteBuffer bytes) throws IOException {
        out.writeInt(bytes.remaining());
        out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }

    /** Allocates memory as the bytes arrive, not by the length that was claimed. */
    private static ByteBuffer section(DataInputStream in, int limitBytes) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > limitBytes) {
            throw new MalformedException("part of " + length + " bytes; the limit is " + limitBytes);
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new MalformedException("part ends after " + bytes.length + " of " + length + " bytes");
        }
        return ByteBuffer.wrap(bytes);
    }
}
