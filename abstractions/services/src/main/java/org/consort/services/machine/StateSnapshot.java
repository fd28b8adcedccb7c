package org.consort.services.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.consort.MemberId;
import org.consort.models.ByteStreamWriter;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Snapshot;

/**
 * Writes all services as they were at one index. It does not need the objects, because a checkpoint and the later
 * operations are immutable bytes. {@link SavedServices} reads the result.
 *
 * @param level the version level, which decides on the format
 * @param index the index of the last log event that the state machine has applied
 * @param leaving the members that are leaving; see {@link Departures}
 */
record StateSnapshot(int level, long index, List<Part> parts, Map<MemberId, Boolean> leaving) implements Snapshot {

    static final SnapshotFormat FORMAT = new SnapshotFormat(ServicesFactory.NAME, 0x43535635);

    /** The captured state of one service. */
    record Part(ServiceState state, long confirmedIndex, byte[] rest, byte[] levelOne, Map<Long, byte[]> results) {}

    static StateSnapshot of(
            int level, long index, Collection<ReplicatedService> services, Map<MemberId, Boolean> leaving) {
        List<Part> parts = new ArrayList<>();
        for (ReplicatedService service : services) {
            ByteWriter rest = new ByteWriter();
            service.descriptor().writeTo(rest);
            service.save(rest.putLong(service.generation()));
            ByteWriter levelOne = new ByteWriter();
            service.saveLevelOne(levelOne);
            parts.add(new Part(
                    service.state().copy(),
                    service.votes().confirmedIndex(),
                    rest.toBytes(),
                    levelOne.toBytes(),
                    service.ids().results()));
        }
        return new StateSnapshot(level, index, parts, leaving);
    }

    @Override
    public void writeTo(OutputStream stream) throws IOException {
        FORMAT.write(stream, out -> {
            out.fields().putLong(index);
            ByteWriter head = new ByteWriter()
                    .putList(
                            leaving.entrySet(),
                            (to, each) -> to.putId(each.getKey()).putFlag(each.getValue()));
            out.putSection((level == 0 ? head : head.putByte(level)).buffer());
            out.fields().putInt(parts.size());
            for (Part part : parts) {
                write(out, part);
            }
        });
    }

    private void write(ByteStreamWriter out, Part part) throws IOException {
        part.state().writeTo(out, part.confirmedIndex());
        out.putBytes(part.rest());
        if (level > 0) {
            out.putBytes(part.levelOne());
        }
        out.fields().putInt(part.results().size());
        for (Map.Entry<Long, byte[]> result : part.results().entrySet()) {
            out.fields().putLong(result.getKey());
            out.putBytes(result.getValue());
        }
    }
}
