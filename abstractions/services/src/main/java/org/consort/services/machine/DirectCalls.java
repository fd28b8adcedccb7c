package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.DirectMessage;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.Registration;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.ThreadRole;
import org.consort.spi.model.StateMachine;
import org.consort.spi.replication.ServiceCall;

/**
 * Executes the calls that need no log: read-only calls, and those of an {@link Endpoint}. If the object is at another
 * member, the call travels in a direct message. For a read-only call, the replica first waits for a read point, so its
 * object has been given every acknowledged operation when it executes the call (Ongaro 2014, §6.4).
 *
 * <p>A call that no object has begun is submitted to the log instead, where it can wait for a failover or be refused
 * with a precise reason. So is a read whose replica has stopped gracefully. Any other call is not repeated, because it
 * may be what has stalled or ended its replica.
 */
final class DirectCalls {

    private static final String SUBJECT = "consort.services";

    /** Only frees the memory of a call that never ends. Callers have their own timeouts. */
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final ServicesStateMachine machine;
    private Optional<Registration> receiver = Optional.empty();

    DirectCalls(ServicesStateMachine machine) {
        this.machine = machine;
    }

    /** Executes a call, or runs {@code throughLog} if it needs the log. May be called on any thread. */
    void call(PendingCall caller, String encoding, byte[] request, Runnable throughLog) {
        Optional<MemberId> target = machine.service(caller.service())
                .filter(service -> service.descriptor().encoding().equals(encoding))
                .flatMap(service ->
                        service.readers().target(request, !caller.id().isEmpty()));
        boolean isLocal = target.filter(machine.self()::equals).isPresent();
        // A reply would be delivered on the callback thread, which a blocking caller there is about to block.
        if (target.isEmpty() || !isLocal && caller.blocks() && ThreadRole.CALLBACK.isCurrent()) {
            throughLog.run();
            return;
        }
        byte[] stamped = machine.level() < Levels.STAMPED_CALLS
                ? request
                : Stamp.prepend(machine.context().wallClockMillis(), ByteBuffer.wrap(request));
        Consumer<Optional<ByteBuffer>> then = result -> result.ifPresentOrElse(
                bytes -> machine.router().answer(caller, ServiceOperation.copy(bytes)), throughLog);
        if (isLocal) {
            executeHere(caller.service(), stamped, then);
            return;
        }
        ByteBuffer message =
                new ByteWriter().putText(caller.service()).putRaw(stamped).buffer();
        messenger().to(target.get()).ask(message, TIMEOUT).whenComplete((reply, failure) -> {
            if (failure == null || failure instanceof NotExecutedException || isReadOfLeaver(caller, target.get())) {
                then.accept(Optional.ofNullable(reply).filter(ByteBuffer::hasRemaining));
            } else {
                String why = target.get().name() + " has not answered the call of service '" + caller.service() + "'";
                machine.router().fail(caller, new OutcomeUnknownException(why + ": " + failure.getMessage(), failure));
            }
        });
    }

    private boolean isReadOfLeaver(PendingCall caller, MemberId target) {
        return !ServiceDescriptor.namesEndpoint(caller.service())
                && machine.departures().hasAnnounced(target);
    }

    private void executeHere(String service, byte[] request, Consumer<Optional<ByteBuffer>> then) {
        Optional<Endpoint> endpoint = machine.registered(service).flatMap(RegisteredObject::endpoint);
        if (endpoint.isPresent()) {
            endpoint.get().call(request, then);
            return;
        }
        machine.context().readPoint(outcome -> {
            Optional<ReplicatedService> found = outcome.isDone() ? machine.service(service) : Optional.empty();
            found.ifPresentOrElse(
                    present -> present.readers().read(request, then), () -> then.accept(Optional.empty()));
        });
    }

    /** Starts to answer direct calls from other members. Must be called on the group's thread. */
    void listen() {
        if (receiver.isEmpty()) {
            receiver = Optional.of(messenger().registerReceiver(this::receive));
        }
    }

    private void receive(DirectMessage message) {
        try {
            ByteReader in = ByteReader.of(message.payload());
            executeHere(
                    in.getText(Limits.NAME_BYTES),
                    in.getRest(ServiceCall.MAX_REQUEST_BYTES),
                    result -> message.reply(result.orElse(StateMachine.NOTHING)));
        } catch (MalformedException e) {
            machine.counters().malformed.increment();
            message.reject("not a call of a service: " + e.getMessage());
        }
    }

    private Messenger messenger() {
        return machine.context().group().nonBlocking().subject(SUBJECT);
    }

    void stop() {
        receiver.ifPresent(Registration::close);
        receiver = Optional.empty();
    }
}
