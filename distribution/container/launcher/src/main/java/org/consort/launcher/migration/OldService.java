package org.consort.launcher.migration;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.ByteReader;

/** One service of format 1. Decides from its replicas and its algorithm which entries change its state. */
final class OldService {

    private static final int IDS = 1 << 15;

    /** The first call that had an ID. */
    record Identified(String id, long index, int checksum) {}

    private final OldReplicas replicas = new OldReplicas();
    private final OldMethods methods = new OldMethods();
    private final Map<String, Identified> ids = new LinkedHashMap<>();
    private OldDescriptor descriptor;
    private OldState state;
    private OldAlgorithm algorithm;
    private long generation;
    private long calls;
    private List<MemberId> serving = List.of();
    private List<MemberId> present = List.of();

    OldService(OldDescriptor descriptor) {
        this(descriptor, new OldState(0));
    }

    private OldService(OldDescriptor descriptor, OldState state) {
        this.descriptor = descriptor;
        this.state = state;
        this.algorithm = descriptor.newAlgorithm(state);
    }

    static OldService read(ByteReader snapshot) {
        ByteReader in = ByteReader.of(snapshot.getBytesView(Integer.MAX_VALUE));
        OldDescriptor descriptor = OldDescriptor.read(in);
        long generation = in.getLong();
        OldService service = new OldService(descriptor, new OldState(in.getLong()));
        service.generation = generation;
        service.calls = in.getLong();
        in.getList(Integer.MAX_VALUE, OldReplicas.Replica::read).forEach(service.replicas::put);
        in.getList(IDS, from -> new Identified(from.getText(), from.getLong(), from.getInt()))
                .forEach(call -> service.ids.put(call.id(), call));
        service.methods.restore(in);
        service.algorithm.restore(in);
        in.atEnd();
        // The results of calls with IDs have an encoding that no caller reads any more.
        for (int left = snapshot.getInt(); left > 0; left--) {
            snapshot.skip(Long.BYTES);
            snapshot.skip(snapshot.getInt());
        }
        if (snapshot.getFlag()) {
            service.state.read(snapshot);
        }
        return service;
    }

    OldDescriptor descriptor() {
        return descriptor;
    }

    OldReplicas replicas() {
        return replicas;
    }

    OldState state() {
        return state;
    }

    long generation() {
        return generation;
    }

    long calls() {
        return calls;
    }

    /** Returns the IDs of the calls that have had their effect, the oldest first. */
    List<Identified> ids() {
        return ids.values().stream()
                .filter(call -> !algorithm.unexecuted().contains(call.index()))
                .toList();
    }

    /** @param id empty if the call has none */
    void call(String id, String encoding, OldCall call) {
        if (ids.containsKey(id)
                || !encoding.equals(descriptor.encoding())
                || serving.isEmpty()
                || !methods.admit(call)
                || !algorithm.order(call)) {
            return;
        }
        calls++;
        if (!id.isEmpty()) {
            ids.put(id, new Identified(id, call.index(), OldState.checksum(call.request())));
        }
        if (ids.size() > IDS) {
            ids.remove(ids.keySet().iterator().next());
        }
    }

    void replicate(MemberId member, OldRequest request, long index) {
        boolean hasObject = request.hasObject();
        boolean canBeFounded = replicas.isEmpty() && (generation == 0 || !descriptor.isStateful());
        boolean fits =
                descriptor.matches(request.descriptor()) && (!hasObject || methods.canReplayWith(request.methods()));
        Optional<MemberId> donor = replicas.donorFor(member);
        if (!canBeFounded && !fits) {
            return;
        } else if (hasObject && replicas.is(member, OldReplicas.Role.READY)) {
            // Only the object's properties change.
        } else if (request.holds() && request.generation() == generation
                || hasObject && !descriptor.isStateful() && !replicas.isEmpty()) {
            replicas.put(member, hasObject ? OldReplicas.Role.READY : OldReplicas.Role.DORMANT, index);
        } else if (hasObject && donor.isPresent()) {
            replicas.put(new OldReplicas.Replica(member, OldReplicas.Role.FETCHING, index, donor, 0));
            state.fetchBegins(index);
        } else if (hasObject && request.founds() && canBeFounded) {
            found(member, request, index);
        } else {
            return;
        }
        methods.offer(member, request.methods());
    }

    private void found(MemberId member, OldRequest request, long index) {
        descriptor = request.descriptor();
        generation = index;
        state = OldState.founded(member, index, request.initial());
        algorithm = descriptor.newAlgorithm(state);
        serving = List.of();
        replicas.put(member, OldReplicas.Role.READY, index);
    }

    void retire(MemberId member, boolean keepsState, long index) {
        boolean holds = replicas.is(member, OldReplicas.Role.READY) || replicas.is(member, OldReplicas.Role.DORMANT);
        if (keepsState && holds && descriptor.isStateful()) {
            replicas.put(member, OldReplicas.Role.DORMANT, index);
        } else {
            replicas.remove(member);
        }
    }

    void chunk(MemberId sender, ByteReader in, long index) {
        long begin = in.getLong();
        int number = in.getInt();
        boolean isLast = in.getFlag();
        replicas.fetchingSince(begin)
                .filter(replica -> replica.donor().equals(Optional.of(sender)) && replica.chunks() == number)
                .ifPresent(replica -> {
                    state.fetched(begin, in.getRest(Integer.MAX_VALUE), isLast);
                    if (isLast) {
                        replicas.put(replica.member(), OldReplicas.Role.READY, index);
                    } else {
                        replicas.put(new OldReplicas.Replica(
                                replica.member(), replica.role(), begin, replica.donor(), number + 1));
                    }
                });
    }

    void message(MemberId sender, ByteReader in, long index) {
        if (in.getLong() == generation && serving.contains(sender)) {
            algorithm.receive(sender, in, index).forEach(replicas::remove);
        }
    }

    /** Tells the algorithm if the serving replicas or the members have changed. */
    void settle(List<MemberId> members, long index) {
        methods.retain(replicas);
        List<MemberId> now = replicas.serving();
        if (!now.equals(serving) || !members.equals(present)) {
            serving = now;
            present = members;
            algorithm.changed(serving, present, index);
        }
    }
}
