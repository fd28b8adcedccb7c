package org.consort.services.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.models.ByteStreamReader;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * The services of a snapshot that {@link StateSnapshot} wrote. Reading validates each length, and allocates memory only
 * for bytes that have actually arrived.
 */
record SavedServices(long index, List<ReplicatedService> services, Map<MemberId, Boolean> leaving) {

    /** Creates a service. */
    interface Maker {
        ReplicatedService make(ServiceDescriptor descriptor, long generation, ServiceState state) throws IOException;
    }

    /**
     * Reads a snapshot.
     *
     * @throws IOException if the snapshot is truncated or invalid
     */
    static SavedServices read(InputStream from, Maker maker) throws IOException {
        return StateSnapshot.FORMAT.read(from, in -> {
            long index = in.fields(Long.BYTES).getCounter();
            Map<MemberId, Boolean> leaving = new TreeMap<>();
            List<ReplicatedService> services = new ArrayList<>();
            try {
                ByteReader members = in.getSection(Limits.REPLICAS * Limits.NAME_BYTES);
                for (int left = members.count(Limits.REPLICAS, 1); left > 0; left--) {
                    leaving.put(members.getId(), members.getFlag());
                }
                int level = members.hasRemaining() ? members.getByte() : 0;
                members.check(level <= Levels.LATEST, "it has the unknown version level " + level);
                for (int left = in.count(Limits.SERVICES); left > 0; left--) {
                    services.add(service(in, level, maker));
                }
            } catch (IllegalArgumentException e) {
                throw new MalformedException(String.valueOf(e.getMessage()));
            }
            return new SavedServices(index, services, leaving);
        });
    }

    private static ReplicatedService service(ByteStreamReader in, int level, Maker maker) throws IOException {
        ServiceState state = new ServiceState(0);
        state.restore(in);
        ByteReader rest = in.getSection(Limits.REPLICATION_BYTES);
        ReplicatedService service = maker.make(ServiceDescriptor.read(rest), rest.getLong(), state);
        service.restore(rest);
        rest.atEnd();
        if (level > 0) {
            ByteReader levelOne = in.getSection(Limits.REPLICATION_BYTES);
            service.restoreLevelOne(levelOne);
            levelOne.atEnd();
        }
        for (int left = in.count(CallIds.LIMIT); left > 0; left--) {
            long index = in.fields(Long.BYTES).getLong();
            service.learn(index, ByteBuffer.wrap(in.getBytes(Limits.RESULT_BYTES)), false);
        }
        return service;
    }
}
