package org.consort.services.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.consort.models.ByteStreamWriter;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Snapshot;

/**
 * Writes all services as they were at one index: their replicas, the states of their algorithms, and this member's
 * {@linkplain ServiceState states}. It does not need the objects, because a checkpoint and the operations since are
 * bytes that never change. {@link SavedServices} reads it.
 */
record StateSnapshot(List<Part> parts) implements Snapshot {

    static final SnapshotFormat FORMAT = new SnapshotFormat(ServicesFactory.NAME, 0x43535633);

    /** One service. */
    record Part(
            byte[] replicated,
            boolean current,
            byte[] checkpoint,
            List<ServiceOperation> operations,
            Map<Long, byte[]> results) {}

    static StateSnapshot of(Collection<ReplicatedService> services) {
        List<Part> parts = new ArrayList<>();
        for (ReplicatedService service : services) {
            ServiceState state = service.state();
            parts.add(new Part(
                    replicated(service),
                    state.isCurrent(),
                    state.checkpoint(),
                    state.operations(),
                    service.ids().results()));
        }
        return new StateSnapshot(parts);
    }

    private static byte[] replicated(ReplicatedService service) {
        ByteWriter out = new ByteWriter();
        service.descriptor().writeTo(out);
        out.putLong(service.generation());
        out.putLong(service.history());
        out.putLong(service.calls());
        out.putInt(service.replicas().all().size());
        for (Replica replica : service.replicas().all()) {
            replica.writeTo(out);
        }
        service.ids().write(out);
        service.methods().save(out);
        service.replication().save(out);
        return out.toBytes();
    }

    @Override
    public void writeTo(OutputStream stream) throws IOException {
        FORMAT.write(stream, out -> {
            out.fields().putInt(parts.size());
            for (Part part : parts) {
                write(out, part);
            }
        });
    }

    private static void write(ByteStreamWriter out, Part part) throws IOException {
        out.putBytes(part.replicated());
        out.fields().putInt(part.results().size());
        for (Map.Entry<Long, byte[]> result : part.results().entrySet()) {
            out.fields().putLong(result.getKey());
            out.putBytes(result.getValue());
        }
        out.fields().putFlag(part.current());
        if (part.current()) {
            out.putBytes(part.checkpoint());
            out.fields().putInt(part.operations().size());
            for (ServiceOperation operation : part.operations()) {
                operation.writeTo(out);
            }
        }
    }
}
