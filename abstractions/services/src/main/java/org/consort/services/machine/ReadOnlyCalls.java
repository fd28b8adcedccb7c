package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.DirectMessage;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.Registration;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.ThreadRole;
import org.consort.spi.model.StateMachine;
import org.consort.spi.replication.ServiceCall;

/**
 * Executes read-only calls without the log. The replica first waits for a read point, so its object has been given
 * every acknowledged operation when it executes the call (Ongaro 2014, §6.4). A node without a serving replica sends
 * the call to another member in a direct message.
 *
 * <p>A call that no replica answers in this way is submitted to the log instead, where it can wait for a failover or be
 * refused with a precise reason.
 */
final class ReadOnlyCalls {

    private static final String SUBJECT = "consort.services";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ServicesStateMachine machine;
    private Optional<Registration> receiver = Optional.empty();

    ReadOnlyCalls(ServicesStateMachine machine) {
        this.machine = machine;
    }

    /**
     * Executes a call if its method is read-only. May be called on any thread.
     *
     * @param then receives the result, or empty if the call has to go through the log after all
     * @return false if the call has to go through the log
     */
    boolean call(PendingCall caller, String encoding, byte[] request, Consumer<Optional<ByteBuffer>> then) {
        Optional<MemberId> reader = machine.service(caller.service())
                .filter(service -> service.descriptor().encoding().equals(encoding))
                .flatMap(service -> service.reader(request));
        if (reader.isEmpty()) {
            return false;
        } else if (reader.get().equals(machine.self())) {
            readHere(caller.service(), request, then);
            return true;
        } else if (caller.blocks() && ThreadRole.CALLBACK.isCurrent()) {
            // Use the log instead, because the reply would be delivered on the callback thread, which this caller is
            // about to block.
            return false;
        }
        ByteBuffer message =
                new ByteWriter().putText(caller.service()).putRaw(request).buffer();
        messenger()
                .to(reader.get())
                .ask(message, TIMEOUT)
                .whenComplete((reply, failure) ->
                        then.accept(Optional.ofNullable(reply).filter(ByteBuffer::hasRemaining)));
        return true;
    }

    private void readHere(String service, byte[] request, Consumer<Optional<ByteBuffer>> then) {
        machine.context().readPoint(outcome -> {
            Optional<AttachedObject> object = outcome.isDone()
                    ? machine.service(service).flatMap(found -> found.objectFor(request))
                    : Optional.empty();
            object.ifPresentOrElse(present -> present.read(request, then), () -> then.accept(Optional.empty()));
        });
    }

    /** Starts to answer read-only calls from other members. Must be called on the group's thread. */
    void listen() {
        if (receiver.isEmpty()) {
            receiver = Optional.of(messenger().registerReceiver(this::receive));
        }
    }

    private void receive(DirectMessage message) {
        try {
            ByteReader in = ByteReader.of(message.payload());
            readHere(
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
