package org.consort.launcher.migration;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;

/** The model {@code services} of format 1, without objects and callers. Its snapshots have format 2. */
final class OldServices implements StateMachine {

    static final String NOT_OLD = "the data does not have format 1, so it needs no migration";

    /** The tag {@code CSV3}. */
    private static final int FORMAT = 0x43535633;

    private static final int CALL = 1;
    private static final int REPLICATE = 2;
    private static final int RETIRE = 3;
    private static final int STATE = 4;
    private static final int REPLICA_MESSAGE = 5;
    private static final int REMOVE = 6;
    private static final int CALL_ONCE = 7;

    private final Map<String, OldService> services = new TreeMap<>();
    private List<MemberId> present = List.of();
    private long index;

    /** Returns true if a snapshot of the model has format 1. */
    static boolean isOld(InputStream snapshot) throws IOException {
        return Arrays.equals(
                snapshot.readNBytes(Integer.BYTES),
                new ByteWriter().putInt(FORMAT).toBytes());
    }

    @Override
    public void restore(InputStream stream) throws IOException {
        if (!isOld(stream)) {
            throw new IOException(NOT_OLD);
        }
        ByteReader in = ByteReader.of(stream.readAllBytes());
        for (OldService service : in.getList(Integer.MAX_VALUE, OldService::read)) {
            services.put(service.descriptor().name(), service);
        }
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        index = entry.index();
        try {
            apply(entry.sender(), ByteReader.of(entry.payload()));
        } catch (MalformedException ignoredByAllMembers) {
            // Format 1 skipped such an entry too.
        }
        return NOTHING;
    }

    private void apply(MemberId sender, ByteReader in) {
        int kind = in.getByte();
        if (kind == REPLICATE) {
            replicate(sender, OldRequest.read(in));
            return;
        }
        String id = kind == CALL_ONCE ? in.getText() : "";
        if (kind == CALL || kind == CALL_ONCE) {
            in.skip(Long.BYTES);
        }
        OldService service = services.get(in.getText());
        if (service == null) {
            return;
        }
        switch (kind) {
            case CALL, CALL_ONCE ->
                service.call(id, in.getText(), new OldCall(index, sender, in.getRest(Integer.MAX_VALUE)));
            case RETIRE -> service.retire(sender, in.getByte() == 1, index);
            case STATE -> service.chunk(sender, in, index);
            case REPLICA_MESSAGE -> service.message(sender, in, index);
            case REMOVE -> {
                if (service.replicas().areDormant()) {
                    services.remove(service.descriptor().name());
                }
            }
            default -> {
                // The remaining kind passes a result on, which changes no state.
            }
        }
        service.settle(present, index);
        removeIfEnded(service);
    }

    private void replicate(MemberId sender, OldRequest request) {
        String name = request.descriptor().name();
        if (!services.containsKey(name) && request.hasObject() && request.founds() && services.size() < 1 << 14) {
            services.put(name, new OldService(request.descriptor()));
        }
        Optional.ofNullable(services.get(name)).ifPresent(service -> {
            service.replicate(sender, request, index);
            service.settle(present, index);
        });
    }

    @Override
    public void viewChanged(View view) {
        index = Math.max(index, view.index());
        present = view.members().stream().map(Member::id).toList();
        for (OldService service : List.copyOf(services.values())) {
            service.replicas().retain(present);
            service.settle(present, view.index());
            removeIfEnded(service);
        }
    }

    private void removeIfEnded(OldService service) {
        if (service.descriptor().isEndpoint() && service.replicas().isEmpty()) {
            services.remove(service.descriptor().name());
        }
    }

    /** Returns true if the group had this model, because only such a model learns of views. */
    boolean isInGroup() {
        return !present.isEmpty();
    }

    /** Takes the missing states from another node's services, if they have seen the same operations. */
    void completeFrom(OldServices other) {
        services.forEach((name, service) -> Optional.ofNullable(other.services.get(name))
                .ifPresent(same -> service.state().completeFrom(same.state())));
    }

    void drop(Set<String> names) throws IOException {
        for (String name : names) {
            if (services.remove(name) == null) {
                throw new IOException("there is no service '" + name + "', only " + services.keySet());
            }
        }
    }

    List<String> withoutState() {
        return services.values().stream()
                .filter(service -> service.descriptor().isStateful()
                        && service.state().checkpoint().isEmpty())
                .map(service -> service.descriptor().name())
                .toList();
    }

    @Override
    public Snapshot snapshot() {
        return new ConvertedServices(
                index,
                services.values().stream()
                        .filter(service -> !service.descriptor().isEndpoint())
                        .toList());
    }
}
