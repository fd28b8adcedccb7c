package org.consort.services.machine;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.consort.spi.model.Snapshot;

/**
 * Writes all services as they were at one index: their replicas, the states of their algorithms, and this member's {@linkplain ServiceState states}.
 * It does not need the objects, because a checkpoint and the operations since are bytes that never change. {@link SavedServices} reads it.
 */
record StateSnapshot(List<Part> parts) implements Snapshot {

    static final int MAGIC = 0x43535631;
    static final int END = 0x454e4421;

    /** One service. */
    record Part(byte[] replicated, boolean current, byte[] checkpoint, List<ServiceOperation> operations) {}

    static StateSnapshot of(Collection<ReplicatedService> services) {
        List<Part> parts = new ArrayList<>();
        for (ReplicatedService service : services) {
            ServiceState state = service.state();
            parts.add(new Part(replicated(service), state.isCurrent(), state.checkpoint(), state.operations()));
        }
        return new StateSnapshot(parts);
    }

    private static byte[] replicated(ReplicatedService service) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            service.descriptor().writeTo(out);
            out.writeLong(service.generation());
            out.writeLong(service.calls());
            out.writeInt(service.replicas().all().size());
            for (Replica replica : service.replicas().all()) {
                replica.writeTo(out);
            }
            service.replication().save(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    @Override
    public void writeTo(OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(to, 1 << 16));
        out.writeInt(MAGIC);
        out.writeInt(parts.size());
        for (Part part : parts) {
            out.writeInt(part.replicated().length);
            out.write(part.replicated());
            out.writeBoolean(part.current());
            if (part.current()) {
                out.writeInt(part.checkpoint().length);
                out.write(part.checkpoint());
                out.writeInt(part.operations().size());
                for (ServiceOperation operation : part.operations()) {
                    operation.writeTo(out);
                }
            }
        }
        out.writeInt(END);
        out.flush();
    }
}
