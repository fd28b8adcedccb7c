package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.service.ServiceInfo.Role;
import org.consort.services.machine.EntryCodec.Refusal;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;

/**
 * Decides what becomes of each call of a service that the log has ordered: it is a repetition, a read, refused, or
 * executed. All members decide alike. Runs on the group's thread unless a method is documented otherwise.
 */
final class CallAdmission {

    /**
     * A call whose time is further behind the previous call's keeps its time, so a wrong clock does no lasting harm.
     */
    private static final long CLOCK_SKEW_MILLIS = 60_000;

    private final ReplicatedService service;
    private final ServicesStateMachine machine;
    private final ServiceDescriptor descriptor;
    private final Replicas replicas;
    private final ServiceState state;
    private final ResultVotes votes;
    private final Checkpoints checkpoints;
    private final Releases releases;

    // The following fields are replicated state.
    private final CallRounds rounds = new CallRounds();
    private long lastCallMillis;

    // This field is published for other threads to read.
    private volatile boolean isBacklogged;

    CallAdmission(ReplicatedService service) {
        this.service = service;
        this.machine = service.machine();
        this.descriptor = service.descriptor();
        this.replicas = service.replicas();
        this.state = service.state();
        this.votes = service.votes();
        this.checkpoints = service.checkpoints();
        this.releases = service.releases();
    }

    /**
     * Applies an entry with a call, and returns the reason if the call is refused.
     *
     * @param caller present at the caller's own member
     */
    Optional<Refusal> ordered(MemberId origin, CallEntry entry, Optional<PendingCall> caller) {
        String id = entry.id();
        int checksum = id.isEmpty() ? 0 : CallIds.checksum(entry.request().duplicate());
        Optional<CallIds.Call> first =
                id.isEmpty() ? Optional.empty() : service.ids().byId(id);
        if (first.isPresent() && first.get().checksum != checksum) {
            return Optional.of(new Refusal(
                    Outcome.Reason.REFUSED,
                    "the ID '" + id + "' belongs to a call with another method or other arguments: repeat a call"
                            + " exactly as it was, and use a new ID only for a new call"));
        } else if (first.isPresent()) {
            caller.ifPresent(waiting -> service.repeat(first.get(), waiting));
            return Optional.empty();
        }
        boolean isStamped = entry.millis().isPresent();
        ByteBuffer request = isStamped
                ? stamp(entry.millis().getAsLong(), entry.request())
                : ByteBuffer.wrap(ServiceOperation.copy(entry.request()));
        ServiceCall call = new ServiceCall(machine.index(), origin, request);
        if (isStamped
                && entry.encoding().equals(descriptor.encoding())
                && service.readers().ordered(call, caller)) {
            return Optional.empty();
        }
        Optional<Refusal> refused = admit(call, entry.encoding(), entry.round());
        if (refused.isEmpty()) {
            if (!id.isEmpty()) {
                service.ids().add(id, call.index(), checksum);
            }
            caller.ifPresent(waiting -> service.await(call.index(), waiting));
        }
        return refused;
    }

    /** Returns the request with the time of its call, which is not before that of the previous call. */
    private ByteBuffer stamp(long callerMillis, ByteBuffer request) {
        boolean isBehind = callerMillis < lastCallMillis && callerMillis >= lastCallMillis - CLOCK_SKEW_MILLIS;
        lastCallMillis = isBehind ? lastCallMillis : callerMillis;
        return ByteBuffer.wrap(Stamp.prepend(lastCallMillis, request));
    }

    /** Returns the reason if the call is refused, or empty if the replication algorithm has it. */
    private Optional<Refusal> admit(ServiceCall call, String encoding, long round) {
        Optional<Refusal> refused = rounds.isRefused(call.origin(), round)
                ? busy("earlier calls of this node are waiting")
                : checkTarget(encoding)
                        .or(() -> checkCapacity(call))
                        .or(() -> service.accept(call).flatMap(this::busy));
        if (refused.isPresent() && refused.get().reason() == Outcome.Reason.BUSY) {
            rounds.refuse(call.origin(), round);
        }
        return refused;
    }

    private Optional<Refusal> checkTarget(String encoding) {
        if (!encoding.equals(descriptor.encoding())) {
            return Optional.of(new Refusal(
                    Outcome.Reason.REFUSED,
                    "service '" + descriptor.name() + "' uses the encoding '" + descriptor.encoding()
                            + "', but the call uses '" + encoding + "'"));
        } else if (service.serving().isEmpty()) {
            return Optional.of(whyNotServing());
        } else if (isPaused()) {
            return busy("it is writing a checkpoint before "
                    + (releases.isHandingOver() ? "another release takes over" : "a node stops"));
        }
        return Optional.empty();
    }

    /**
     * Returns true if callers should wait, because further calls would be refused as busy, now or soon. May be called
     * on any thread.
     */
    boolean isBacklogged() {
        return isBacklogged;
    }

    /** Brings {@link #isBacklogged} up to date, and returns it. */
    boolean checkBacklog() {
        isBacklogged = service.serving().isEmpty()
                ? whyNotServing().reason() == Outcome.Reason.BUSY
                : isPaused()
                        || votes.isHalfFull()
                        || checkpoints.failures().reason().isEmpty()
                                && (state.isCheckpointLate() || state.hasOutgrown(checkpoints.limitBytes()));
        return isBacklogged;
    }

    /** Whether calls are refused so that the next checkpoint includes all calls. */
    boolean isPaused() {
        return releases.isHandingOver()
                || descriptor.replaysCalls() && machine.departures().pause(service.serving());
    }

    Refusal whyNotServing() {
        if (!replicas.isEmpty() && releases.isBlocked()) {
            return new Refusal(
                    Outcome.Reason.NO_SUCH_TARGET,
                    "service '" + descriptor.name() + "' waits for release '" + releases.original()
                            + "', which has no replica now; the status of its nodes says what to do");
        }
        return replicas.has(Role.LOADING) || replicas.has(Role.STANDBY)
                ? busy("its object is loading the state").orElseThrow()
                : new Refusal(
                        Outcome.Reason.NO_SUCH_TARGET,
                        "no member has an object of service '" + descriptor.name()
                                + "' now; if an object has failed, the status of its node says why");
    }

    private Optional<Refusal> checkCapacity(ServiceCall call) {
        CheckpointFailures failures = checkpoints.failures();
        MethodName method = MethodName.of(call.request());
        Optional<Refusal> unknown = OfferedMethods.admit(descriptor.name(), method, service.methods());
        if (unknown.isPresent() && descriptor.isActive()) {
            return unknown;
        } else if (votes.isFull()) {
            return busy("too many calls are waiting to be executed: the objects are slower than the callers");
        } else if (failures.reason().isEmpty()) {
            return state.isCheckpointOverdue() ? busy("too many calls are waiting for a checkpoint") : Optional.empty();
        }
        // Callers can send arbitrary method names, so all unknown methods share one allowance. This keeps the map of
        // allowances bounded.
        String allowance = unknown.isPresent() ? "" : method.simpleName();
        return failures.admit(
                        allowance, state.costBytes(call), state.checkpoint().sizeBytes())
                ? Optional.empty()
                : Optional.of(new Refusal(
                        Outcome.Reason.REFUSED,
                        "service '" + descriptor.name() + "' accepts no more calls of " + method
                                + ", because its checkpoint has failed: " + failures.reason()
                                + ". Other methods still work, and asking for a checkpoint allows more calls"));
    }

    private Optional<Refusal> busy(String why) {
        return Optional.of(
                new Refusal(Outcome.Reason.BUSY, "service '" + descriptor.name() + "': " + why + "; try again later"));
    }

    void viewChanged() {
        rounds.retain(machine.present());
    }

    void save(ByteWriter out) {
        rounds.save(out.putLong(lastCallMillis));
    }

    void restore(ByteReader in) {
        lastCallMillis = in.getLong();
        rounds.restore(in);
    }
}
