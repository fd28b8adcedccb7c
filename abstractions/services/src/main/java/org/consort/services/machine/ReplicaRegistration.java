package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.models.Responses;
import org.consort.service.ServiceInfo.Role;
import org.consort.spi.model.StateMachineContext;

/**
 * Keeps the log up to date about what this member has of one service: an object, only the state, or neither. It submits
 * one entry at a time, and repeats it after a while if it was not ordered. Group's thread.
 */
final class ReplicaRegistration {

    /**
     * How many half seconds users wait for a service whose state is missing: another member may have the state and be
     * about to register.
     */
    private static final int TIMEOUT_TICKS = 6;

    private static final byte[] NOTHING = {};

    private final ServicesStateMachine machine;
    private final String name;
    private Optional<byte[]> initial = Optional.empty();
    private Optional<RegisteredObject> served = Optional.empty();
    private boolean capturing;
    private boolean isSubmitting;
    private boolean leaving;
    private int waitedTicks;

    ReplicaRegistration(ServicesStateMachine machine, String name) {
        this.machine = machine;
        this.name = name;
    }

    /** The registered object is gone. No other object may serve before the log knows it. */
    boolean isLeaving() {
        return leaving;
    }

    /** This object serves from now on. */
    void attached(RegisteredObject object) {
        served = Optional.of(object);
    }

    /** An object was registered or its registration was closed. */
    void changed() {
        if (served.isPresent() && !served.equals(object())) {
            leave();
        }
        initial = Optional.empty();
        waitedTicks = 0;
        service().ifPresent(service -> service.settle(machine.index()));
        reconcile();
    }

    private void leave() {
        served = Optional.empty();
        leaving = isLive();
        service().ifPresent(service -> service.state().detach());
    }

    private boolean isLive() {
        return replica().filter(replica -> replica.is(Role.READY)).isPresent();
    }

    private Optional<RegisteredObject> object() {
        return machine.registered(name).filter(object -> object.why().isEmpty());
    }

    private Optional<ReplicatedService> service() {
        return machine.service(name);
    }

    private Optional<Replica> replica() {
        return service().flatMap(service -> service.replica(machine.self()));
    }

    private boolean isCurrent() {
        return service().filter(service -> service.state().isCurrent()).isPresent();
    }

    private boolean isStateMissing() {
        return !isCurrent()
                && service().filter(ReplicatedService::isStateMissing).isPresent();
    }

    private boolean isStateful() {
        return service().filter(service -> service.descriptor().stateful()).isPresent();
    }

    /** Called every half second while anything is pending. */
    void tick() {
        if (isStateMissing() && ++waitedTicks >= TIMEOUT_TICKS) {
            object().ifPresent(object -> object.live()
                    .completeExceptionally(new IllegalStateException(ReplicatedService.whyStateMissing(name))));
        }
        if (replica().filter(replica -> replica.is(Role.FETCHING)).isPresent()
                && service()
                        .flatMap(ReplicatedService::fetch)
                        .filter(ObjectStateFetch::isStalled)
                        .isPresent()) {
            submit(EntryCodec.retire(name, false));
        }
        reconcile();
    }

    /** Whether the log agrees with what this member has. */
    private boolean isSettled() {
        if (isSubmitting || leaving) {
            return false;
        } else if (object().isPresent()) {
            return isLive() && isDescribed();
        }
        return replica().map(replica -> replica.is(Role.DORMANT)).orElse(!(isStateful() && isCurrent()));
    }

    /** Compares what this member has with what the log says, and submits an entry if they differ. */
    void reconcile() {
        if (served.isPresent() && !served.equals(object())) {
            leave();
        }
        if (!isStateMissing()) {
            waitedTicks = 0;
            object().ifPresent(RegisteredObject::expectLive);
        }
        if (isSubmitting || !machine.isMember()) {
            return;
        }
        Optional<Replica> replica = replica();
        if (replica.isEmpty()) {
            leaving = false;
            apply();
        } else if (replica.get().is(Role.DORMANT)) {
            leaving = false;
            dormant();
        } else if (isLost(replica.get())) {
            submit(EntryCodec.retire(name, isCurrent()));
        } else if (!isDescribed()) {
            submit(EntryCodec.replicate(request(true)));
        }
        armIfNeeded();
    }

    private void armIfNeeded() {
        if (!isSettled()) {
            machine.arm();
        }
    }

    /** Whether the log has the properties of the object that serves. */
    private boolean isDescribed() {
        Optional<byte[]> known = replica()
                .filter(replica -> replica.is(Role.READY))
                .map(replica -> replica.properties().bytes());
        return known.isEmpty()
                || object().isEmpty()
                || Arrays.equals(known.get(), object().get().properties().bytes());
    }

    /** Whether this member no longer has what the log says it has. */
    private boolean isLost(Replica replica) {
        if (replica.is(Role.READY)) {
            return leaving
                    || !isCurrent()
                    || object().filter(object ->
                                    service().orElseThrow().methods().isOffered(machine.self(), object.methods()))
                            .isEmpty();
        }
        return object().isEmpty() || service().flatMap(ReplicatedService::fetch).isEmpty();
    }

    private void dormant() {
        if (!isCurrent()) {
            submit(EntryCodec.retire(name, false));
        } else if (object().isPresent()) {
            submit(EntryCodec.replicate(request(true)));
        }
    }

    private void apply() {
        if (object().isPresent()) {
            if (founds() && object().get().descriptor().stateful() && initial.isEmpty()) {
                capture(object().get());
            } else if (!isStateMissing()) {
                submit(EntryCodec.replicate(request(true)));
            }
        } else if (isStateful() && isCurrent()) {
            submit(EntryCodec.replicate(request(false)));
        }
    }

    /** Whether this member may found the service without the state of others. */
    private boolean founds() {
        return service().map(ReplicatedService::canBeFounded).orElse(true);
    }

    private ReplicaRequest request(boolean withObject) {
        ServiceDescriptor descriptor = withObject
                ? object().orElseThrow().descriptor()
                : service().orElseThrow().descriptor();
        long generation = service().map(ReplicatedService::generation).orElse(0L);
        boolean begins = withObject && (!descriptor.stateful() || founds() && initial.isPresent());
        ServiceProperties properties = withObject ? object().orElseThrow().properties() : ServiceProperties.NONE;
        return new ReplicaRequest(
                descriptor,
                withObject,
                isStateful() && isCurrent(),
                begins,
                generation,
                properties,
                withObject ? object().orElseThrow().methods() : Map.of(),
                begins ? initial.orElse(NOTHING) : NOTHING);
    }

    /** Asks the object for its initial state. */
    private void capture(RegisteredObject object) {
        if (capturing) {
            return;
        }
        capturing = true;
        StateMachineContext context = machine.context();
        object.executor()
                .post(
                        () -> {
                            Optional<byte[]> state = Optional.empty();
                            try {
                                state = Optional.of(ObjectExecutor.save(object));
                            } catch (java.io.IOException | RuntimeException | Error e) {
                                object.refuse("its object can't save its initial state: " + e);
                                object.live().completeExceptionally(new IllegalStateException(object.why()));
                            }
                            Optional<byte[]> taken = state;
                            context.execute(() -> captured(object, taken));
                        },
                        context::work);
    }

    private void captured(RegisteredObject by, Optional<byte[]> state) {
        capturing = false;
        if (object().equals(Optional.of(by))) {
            initial = state;
        }
        reconcile();
    }

    private void submit(ByteBuffer entry) {
        if (isSubmitting) {
            return;
        }
        isSubmitting = true;
        machine.context()
                .submit(entry, Delivery.ATOMIC)
                .thenAccept(outcome -> machine.context().execute(() -> onSubmitted(outcome)));
    }

    private void onSubmitted(Outcome<ByteBuffer> outcome) {
        isSubmitting = false;
        if (outcome.isDone() && !Responses.isWaiting(outcome)) {
            if (Responses.outcome(outcome) instanceof Outcome.Failure<?> refused) {
                object().ifPresent(object -> {
                    object.refuse(refused.detail());
                    object.live().completeExceptionally(new IllegalStateException(refused.detail()));
                });
            } else {
                reconcile();
            }
        }
        armIfNeeded();
    }
}
