package org.consort.services.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.models.ByteStreamReader;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * The services of a snapshot that {@link StateSnapshot} wrote. Checks each length, and allocates no more memory than
 * bytes have arrived.
 */
record SavedServices(List<ReplicatedService> services) {

    /** Creates a service from its descriptor. */
    interface Maker {
        ReplicatedService make(ServiceDescriptor descriptor) throws IOException;
    }

    /**
     * Reads a snapshot.
     *
     * @throws IOException if it ends too soon or is invalid
     */
    static SavedServices read(InputStream from, Maker maker) throws IOException {
        return StateSnapshot.FORMAT.read(from, in -> {
            List<ReplicatedService> services = new ArrayList<>();
            try {
                for (int left = in.count(Limits.SERVICES); left > 0; left--) {
                    services.add(service(in, maker));
                }
            } catch (IllegalArgumentException e) {
                throw new MalformedException(String.valueOf(e.getMessage()));
            }
            return new SavedServices(services);
        });
    }

    private static ReplicatedService service(ByteStreamReader in, Maker maker) throws IOException {
        ByteReader replicated = in.getSection(Limits.REPLICATION_BYTES);
        ReplicatedService service = maker.make(ServiceDescriptor.read(replicated));
        long generation = replicated.getLong();
        long history = replicated.getLong();
        long calls = replicated.getLong();
        service.restored(generation, history, calls, replicated.getList(Limits.REPLICAS, Replica::read));
        service.ids().read(replicated);
        service.methods().restore(replicated);
        service.replication().restore(replicated);
        replicated.atEnd();
        for (int left = in.count(CallIds.LIMIT); left > 0; left--) {
            long index = in.fields(Long.BYTES).getLong();
            service.learn(index, ByteBuffer.wrap(in.getBytes(Limits.RESULT_BYTES)), false);
        }
        if (in.fields(1).getFlag()) {
            byte[] checkpoint = in.getBytes(Limits.STATE_BYTES);
            service.state().begin(checkpoint, operations(in));
        }
        return service;
    }

    static List<ServiceOperation> operations(ByteStreamReader in) throws IOException {
        List<ServiceOperation> operations = new ArrayList<>();
        long bytes = 0;
        for (int left = in.count(Limits.SAVED_OPERATIONS); left > 0; left--) {
            ServiceOperation operation = ServiceOperation.read(in);
            bytes += operation.size();
            if (bytes > Limits.SAVED_OPERATION_BYTES) {
                throw new MalformedException("more operations than are allowed");
            }
            operations.add(operation);
        }
        return operations;
    }
}
