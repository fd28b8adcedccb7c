package org.consort.services.machine;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consort.models.ByteStreamReader;
import org.consort.spi.MalformedException;

/**
 * The chunks that a member has received of a state, and the operations that the log has added since it asked for the
 * state.
 */
final class ObjectStateFetch {

    private static final int MAX_BYTES = Limits.STATE_BYTES + 2 * Limits.OPERATION_BYTES;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final List<ServiceOperation> since = new ArrayList<>();
    private long sinceBytes;
    private boolean failed;
    private int idleTicks;

    void add(byte[] chunk) {
        idleTicks = 0;
        failed |= bytes.size() + chunk.length > MAX_BYTES;
        if (!failed) {
            bytes.writeBytes(chunk);
        }
    }

    void append(ServiceOperation operation) {
        since.add(operation);
        sinceBytes += operation.size();
        if (since.size() > Limits.OPERATIONS || sinceBytes > Limits.OPERATION_BYTES) {
            failed = true;
            since.clear();
            sinceBytes = 0;
        }
    }

    /** Called every half second. True if the fetch has failed, or no chunk has arrived for ten seconds. */
    boolean isStalled() {
        return failed || ++idleTicks > 20;
    }

    /**
     * Loads the state after the last chunk. Returns false if the state is invalid, or there were too many operations
     * meanwhile.
     */
    boolean into(ServiceState state) {
        if (failed) {
            return false;
        }
        try {
            ByteStreamReader in = new ByteStreamReader(new ByteArrayInputStream(bytes.toByteArray()));
            byte[] checkpoint = in.getBytes(Limits.STATE_BYTES);
            List<ServiceOperation> operations = SavedServices.operations(in);
            operations.addAll(since);
            state.begin(checkpoint, operations);
            return state.isCurrent();
        } catch (IOException | MalformedException | IllegalArgumentException e) {
            return false;
        }
    }
}
