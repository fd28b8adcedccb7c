package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.service.ServiceInfo.Role;
import org.consort.spi.model.StateMachine;
import org.consort.spi.replication.ServiceCall;

/**
 * Chooses the one replica of a service that executes a read-only call, whether the call is {@linkplain DirectCalls
 * direct} or has gone through the log. Runs on the group's thread unless a method is documented otherwise.
 */
final class Readers {

    /** A caller at this member whose read-only call is in the log, and the replica that answers it. */
    private record Waiting(PendingCall caller, MemberId reader) {}

    private final ReplicatedService service;
    private final ServicesStateMachine machine;
    private final Map<Long, Waiting> waiting = new HashMap<>();
    private List<Replica> ready = List.of();
    private volatile Optional<Replica> ownReader = Optional.empty();

    Readers(ReplicatedService service) {
        this.service = service;
        this.machine = service.machine();
    }

    /** Updates the choice after the replicas have changed. */
    void settle() {
        ready = service.replicas().with(Role.READY);
        ownReader = readerFor(machine.self())
                .filter(replica ->
                        service.descriptor().isEndpoint() || replica.methods().hasReadOnly());
    }

    /**
     * Returns the member's own replica, or spreads the members without one over the replicas. A primary, and the
     * replica that breaks the tie between two, leave reads to the others, because all writes would wait for a slow one.
     */
    private Optional<Replica> readerFor(MemberId caller) {
        boolean isFirstNeeded =
                ready.size() == 2 || ready.size() > 2 && !service.descriptor().isActive();
        List<Replica> free = isFirstNeeded ? ready.subList(1, ready.size()) : ready;
        return free.stream()
                .filter(replica -> replica.member().equals(caller))
                .findAny()
                .or(() -> free.isEmpty()
                        ? Optional.empty()
                        : Optional.of(free.get(Math.floorMod(caller.name().hashCode(), free.size()))));
    }

    /**
     * Returns the member that executes this member's request without the log, or empty if the request needs the log.
     * May be called on any thread.
     *
     * @param hasId whether the call has an ID, which only the log remembers
     */
    Optional<MemberId> target(byte[] request, boolean hasId) {
        return ownReader
                .filter(replica ->
                        !hasId && service.descriptor().isEndpoint() || isReadOnly(replica, ByteBuffer.wrap(request)))
                .map(Replica::member);
    }

    private static boolean isReadOnly(Replica replica, ByteBuffer request) {
        return replica.methods().hasReadOnly() && replica.methods().isReadOnly(MethodName.of(request));
    }

    /** Executes a read-only call with this member's object. {@code then} receives an empty result if it can't. */
    void read(byte[] request, Consumer<Optional<ByteBuffer>> then) {
        service.replicas()
                .of(machine.self())
                .filter(own -> own.is(Role.READY) && isReadOnly(own, ByteBuffer.wrap(request)))
                .flatMap(own -> service.local().attached())
                .filter(object -> service.local().isServing())
                .ifPresentOrElse(object -> object.read(request, then), () -> then.accept(Optional.empty()));
    }

    /** Lets one replica answer a call in the log, and returns true, if the call is read-only. */
    boolean ordered(ServiceCall call, Optional<PendingCall> caller) {
        if (ready.isEmpty() || !isReadOnly(ready.get(ready.size() - 1), call.request())) {
            return false;
        }
        MemberId reader = readerFor(call.origin()).orElseThrow().member();
        if (!isReadOnly(service.replicas().of(reader).orElseThrow(), call.request())) {
            return false;
        }
        caller.ifPresent(own -> waiting.put(call.index(), new Waiting(own, reader)));
        if (reader.equals(machine.self())) {
            read(
                    ServiceOperation.copy(call.request()),
                    result -> machine.context()
                            .submitUntilOrdered(EntryCodec.answer(
                                    service.name(), call.index(), result.orElse(StateMachine.NOTHING))));
        }
        return true;
    }

    /** Applies a replica's answer to a read-only call in the log. It is empty if the call was not executed. */
    void answered(long call, byte[] result) {
        Waiting own = waiting.remove(call);
        if (own != null && result.length > 0) {
            machine.router().answer(own.caller(), result);
        } else if (own != null) {
            machine.router().fail(own.caller(), busy());
        }
    }

    private NotExecutedException busy() {
        return new NotExecutedException(
                Outcome.Reason.BUSY, "service '" + service.name() + "': its replica can't answer now; try again later");
    }

    boolean isAwaited() {
        return !waiting.isEmpty();
    }

    /** Fails the callers of those readers that will not answer. */
    void giveUp(Predicate<MemberId> isGone, String why) {
        List<Waiting> lost = waiting.values().stream()
                .filter(own -> isGone.test(own.reader()))
                .toList();
        waiting.values().removeIf(own -> isGone.test(own.reader()));
        lost.forEach(own -> machine.router()
                .fail(
                        own.caller(),
                        machine.departures().hasAnnounced(own.reader()) ? busy() : new OutcomeUnknownException(why)));
    }
}
