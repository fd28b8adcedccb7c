package org.consort.services.machine;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The services of a snapshot that {@link StateSnapshot} wrote. Checks each length, and allocates no more memory than bytes have arrived. */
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
        DataInputStream in = new DataInputStream(from);
        if (in.readInt() != StateSnapshot.MAGIC) {
            throw new IOException("this is no state of replicated services");
        }
        List<ReplicatedService> services = new ArrayList<>();
        try {
            for (int left = count(in, Limits.SERVICES); left > 0; left--) {
                services.add(service(in, maker));
            }
        } catch (MalformedException | IllegalArgumentException e) {
            throw new IOException("invalid state of replicated services: " + e.getMessage(), e);
        }
        if (in.readInt() != StateSnapshot.END) {
            throw new IOException("the state of replicated services is truncated");
        }
        return new SavedServices(services);
    }

    private static ReplicatedService service(DataInputStream in, Maker maker) throws IOException {
        byte[] replicated = bytes(in, Limits.REPLICATION_BYTES);
        RequestReader bytes = new RequestReader(ByteBuffer.wrap(replicated));
        ReplicatedService service = maker.make(ServiceDescriptor.read(bytes));
        ByteBuffer rest = bytes.rest();
        DataInputStream part = new DataInputStream(
                new ByteArrayInputStream(replicated, replicated.length - rest.remaining(), rest.remaining()));
        long generation = part.readLong();
        long calls = part.readLong();
        List<Replica> replicas = new ArrayList<>();
        for (int left = count(part, Limits.REPLICAS); left > 0; left--) {
            replicas.add(Replica.read(part));
        }
        service.restored(generation, calls, replicas);
        service.replication().restore(part);
        if (part.available() > 0) {
            throw new IOException(part.available() + " bytes too many in the state of an algorithm");
        }
        if (in.readBoolean()) {
            byte[] checkpoint = bytes(in, Limits.STATE_BYTES);
            service.state().begin(checkpoint, operations(in));
        }
        return service;
    }

    static List<ServiceOperation> operations(DataInputStream in) throws IOException {
        List<ServiceOperation> operations = new ArrayList<>();
        long bytes = 0;
        for (int left = count(in, Limits.SAVED_OPERATIONS); left > 0; left--) {
            ServiceOperation operation = ServiceOperation.read(in);
            bytes += operation.size();
            if (bytes > Limits.SAVED_OPERATION_BYTES) {
                throw new IOException("more operations than are allowed");
            }
            operations.add(operation);
        }
        return operations;
    }

    static byte[] bytes(DataInputStream in, int most) throws IOException {
        int length = count(in, most);
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new IOException("ends within " + length + " bytes");
        }
        return bytes;
    }

    private static int count(DataInputStream in, int most) throws IOException {
        int count = in.readInt();
        if (count < 0 || count > most) {
            throw new IOException(count + " elements, " + most + " at most");
        }
        return count;
    }
}
