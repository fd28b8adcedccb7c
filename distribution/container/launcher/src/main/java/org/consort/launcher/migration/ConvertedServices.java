package org.consort.launcher.migration;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Snapshot;

/**
 * Writes services of format 1 as a snapshot of format 2, which is {@code CSV5} at level 0. No service has replicas or a
 * release, as after a crash of all members.
 *
 * @param index the index of the last entry that the services contain
 */
record ConvertedServices(long index, List<OldService> services) implements Snapshot {

    private static final int FORMAT = 0x43535635;
    private static final int END = 0x454e4421;
    private static final int CHUNK_BYTES = 120 << 10;

    /** Takes the place of a method's alias. It tells a replica that the call has no digest and positional arguments. */
    private static final String IMPORTED = "/imported";

    @Override
    public void writeTo(OutputStream stream) throws IOException {
        ByteWriter leavingMembers = new ByteWriter().putInt(0);
        new ByteWriter()
                .putInt(FORMAT)
                .putLong(index)
                .putBytes(leavingMembers.buffer())
                .putInt(services.size())
                .drainTo(stream);
        for (OldService service : services) {
            write(service, stream);
        }
        new ByteWriter().putInt(END).drainTo(stream);
    }

    private void write(OldService service, OutputStream stream) throws IOException {
        OldState state = service.state();
        boolean isStateful = service.descriptor().isStateful();
        List<OldState.Operation> operations = isStateful ? state.operations() : List.of();
        long through = !isStateful
                ? 0
                : operations.isEmpty() ? index : operations.get(0).index() - 1;
        // The checkpoint's hash only has to differ from those of its operations.
        new ByteWriter()
                .putLong(through)
                .putLong(state.history() + operations.size())
                .putLong(0)
                .drainTo(stream);
        writeChunks(state.checkpoint().filter(any -> isStateful).orElse(new byte[0]), stream);
        // Two estimates of the state's growth, the last change of the release, and no incomplete checkpoint.
        new ByteWriter()
                .putLong(0)
                .putLong(0)
                .putLong(0)
                .putFlag(false)
                .putInt(operations.size())
                .drainTo(stream);
        for (OldState.Operation operation : operations) {
            write(operation).drainTo(stream);
        }
        long confirmed = operations.isEmpty()
                ? through
                : operations.get(operations.size() - 1).index();
        int results = 0;
        new ByteWriter()
                .putBytes(rest(service, confirmed).buffer())
                .putInt(results)
                .drainTo(stream);
    }

    private static void writeChunks(byte[] checkpoint, OutputStream stream) throws IOException {
        new ByteWriter()
                .putInt((checkpoint.length + CHUNK_BYTES - 1) / CHUNK_BYTES)
                .drainTo(stream);
        for (int at = 0; at < checkpoint.length; at += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, checkpoint.length - at);
            new ByteWriter()
                    .putInt(length)
                    .putBytes(ByteBuffer.wrap(checkpoint, at, length))
                    .drainTo(stream);
        }
    }

    private static ByteWriter write(OldState.Operation operation) {
        ByteWriter header = new ByteWriter().putLong(operation.index()).putLong(operation.history());
        header.putList(operation.origin().stream().toList(), ByteWriter::putId);
        // The operation is confirmed, with the digest 0, and names no components.
        header.putFlag(true).putLong(0).putFlag(true);
        return new ByteWriter()
                .putBytes(header.buffer())
                .putBytes(operation.origin().isPresent() ? request(operation.bytes()) : operation.bytes());
    }

    private static byte[] request(byte[] old) {
        ByteReader in = ByteReader.of(old);
        List<String> chain = List.of(in.getText().split("\n", -1));
        ByteWriter out = new ByteWriter().putText(chain.get(0)).putText(IMPORTED);
        if (!chain.get(0).startsWith(OldCall.JSON)) {
            out.putList(chain.subList(1, chain.size()), ByteWriter::putText);
        }
        return out.putRaw(in.getRestView()).toBytes();
    }

    private static ByteWriter rest(OldService service, long confirmed) {
        OldDescriptor descriptor = service.descriptor();
        ByteWriter out = new ByteWriter()
                .putText(descriptor.name())
                .putText(descriptor.algorithm())
                .putText(descriptor.encoding())
                .putFlag(descriptor.isActive())
                .putFlag(descriptor.isStateful())
                .putList(descriptor.interfaces(), ByteWriter::putText)
                .putLong(service.generation())
                .putLong(service.calls());
        // No replicas, and the votes so far.
        out.putInt(0).putLong(confirmed).putLong(0);
        // A checkpoint of all operations is requested, and none has failed.
        out.putLong(confirmed).putInt(0).putText("").putInt(0);
        // Four unnamed releases, and no initial fields.
        out.putText("").putText("").putText("").putText("").putInt(0);
        out.putList(
                service.ids(),
                (to, call) -> to.putText(call.id()).putLong(call.index()).putInt(call.checksum()));
        // The algorithm has no replicas and no open calls.
        return descriptor.isActive()
                ? out.putInt(0).putInt(0).putInt(0)
                : out.putLong(0).putLong(0).putInt(0).putInt(0);
    }
}
