package org.consort.services.machine;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.consort.service.ServiceInfo.Role;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Decides which release of a service executes its calls (ADR 69). This is replicated state, accessed only on the
 * group's thread.
 *
 * <p>Two releases may give a call different effects and still return the same result. So only the replicas of one
 * release serve, and the state passes from one release to another only as a checkpoint. A replica of another release
 * loads a checkpoint, to prove that it can, and is then {@link Role#STANDBY}.
 *
 * <p>The release with the most replicas takes over. In this <em>handover</em>, calls pause, a serving replica writes a
 * checkpoint of all calls, the serving replicas stand by, and the replicas of the next release load the checkpoint.
 *
 * <p>A service that never {@linkplain ServiceDescriptor#replaysCalls replays calls} has only the release {@link #NONE}.
 */
final class Releases {

    static final String NONE = "";

    private final ReplicatedService service;
    private final Replicas replicas;

    /** The release whose replicas serve, or are loading the state to serve. */
    private String current = NONE;

    /** The release that should serve. It differs from {@link #current} while a handover is due. */
    private String next = NONE;

    /** The release that has executed the calls since the checkpoint. */
    private String original = NONE;

    /**
     * Another release that an operator has allowed to replay the calls since the checkpoint, or the original release if
     * there is none.
     */
    private String accepted = NONE;

    /** The initial field values of the longest-serving object that has executed the calls since the checkpoint. */
    private InitialFields originalFields = InitialFields.NONE;

    Releases(ReplicatedService service) {
        this.service = service;
        this.replicas = service.replicas();
    }

    String current() {
        return current;
    }

    String original() {
        return original;
    }

    /**
     * Returns the names of the fields whose initial values differ between a replica and a reference object of the same
     * release. The reference is a serving object, or the object whose calls the replica has to replay.
     */
    List<String> differingFields(Replica replica) {
        return replica.release().equals(original) ? replica.fields().differingFrom(originalFields) : List.of();
    }

    boolean isCurrent(Replica replica) {
        return replica.release().equals(current);
    }

    boolean isNext(Replica replica) {
        return replica.release().equals(next);
    }

    /**
     * Returns true if calls are paused for a handover. If the current release cannot write a checkpoint, there is no
     * handover and it keeps serving.
     */
    boolean isHandingOver() {
        return !next.equals(current) && (isSaved() || service.checkpoints().isPossible());
    }

    /** Whether a handover waits only for the serving replicas to stand by. */
    boolean awaitsStandby() {
        return isHandingOver() && isSaved();
    }

    /** Whether no replica may serve: there is none, or each would have to replay the calls of another release. */
    boolean isBlocked() {
        return replicas.all().stream().noneMatch(this::mayServe);
    }

    private boolean isSaved() {
        return !service.state().hasUnsavedCalls();
    }

    /**
     * Returns true if the replica's release may serve. Any release may serve if all confirmed calls are in a
     * checkpoint, because no caller has seen the effects of an unconfirmed call.
     */
    private boolean mayServe(Replica replica) {
        return !service.hasUnsavedResults()
                || replica.release().equals(original)
                || replica.release().equals(accepted);
    }

    // ---- log events

    /**
     * Puts a replica of another release on standby after it has loaded a checkpoint. From now on, its release wins a
     * tie in the number of replicas. A rollout therefore hands over when a node starts, and does not depend on how the
     * last old node stops.
     */
    void loaded(Replica replica, long index) {
        replicas.put(replica.withRole(Role.STANDBY, index));
        next = replica.release();
    }

    /** Puts a serving replica on standby during a handover, after it has answered all its callers. */
    void standBy(MemberId member, long index) {
        replicas.of(member)
                .filter(replica -> replica.is(Role.READY) && awaitsStandby())
                .ifPresent(replica -> {
                    replicas.put(replica.withRole(Role.STANDBY, index));
                    service.state().abandonIncoming(member::equals);
                });
    }

    /** Applies an operator's decision that the given member's release may replay the calls of the original release. */
    void accept(MemberId member) {
        if (isBlocked()) {
            replicas.of(member).ifPresent(replica -> accepted = replica.release());
        }
    }

    /**
     * Re-evaluates which release should serve, after the replicas or the checkpoint have changed. Never changes the
     * role of a serving replica.
     */
    void settle(long index) {
        if (!replicas.has(Role.READY) && !replicas.has(Role.SAVING)) {
            switchTo(strongest(this::mayServe), index);
        }
        if (replicas.has(Role.READY) || !service.hasUnsavedResults()) {
            original = current;
            accepted = current;
            originalFields = replicas.with(Role.READY).stream()
                    .map(Replica::fields)
                    .findFirst()
                    .orElse(InitialFields.NONE);
        }
        next = strongest(replica -> true);
        if (!isHandingOver()) {
            replicas.with(Role.STANDBY).stream().filter(this::isCurrent).forEach(replica -> reload(replica, index));
        }
    }

    private void switchTo(String release, long index) {
        if (!release.equals(current)) {
            current = release;
            // An object of the previous release may have executed calls that the new release executes differently.
            service.state().fork(index);
            replicas.with(Role.LOADING).stream()
                    .filter(replica -> !replica.awaitsCheckpoint())
                    .forEach(replica -> reload(replica, index));
        }
    }

    private void reload(Replica replica, long index) {
        replicas.put(replica.reloading(index));
        if (replica.member().equals(service.self())) {
            service.local().detach();
        }
    }

    /**
     * Returns the release with the most replicas among the candidates. A replica of a release other than the current
     * one counts only once it has loaded a checkpoint.
     */
    private String strongest(Predicate<Replica> isCandidate) {
        Map<String, Integer> counts = new HashMap<>();
        replicas.all().stream()
                .filter(replica -> isCurrent(replica) ? !replica.is(Role.SAVING) : replica.is(Role.STANDBY))
                .forEach(replica -> counts.merge(replica.release(), 1, Integer::sum));
        return replicas.all().stream()
                .filter(isCandidate)
                .max(Comparator.<Replica>comparingInt(replica -> counts.getOrDefault(replica.release(), 0))
                        .thenComparing(this::isNext)
                        .thenComparing(this::isCurrent))
                .map(Replica::release)
                .orElse(current);
    }

    void save(ByteWriter out) {
        originalFields.writeTo(
                out.putText(current).putText(next).putText(original).putText(accepted));
    }

    void restore(ByteReader in) {
        current = in.getText(Limits.NAME_BYTES);
        next = in.getText(Limits.NAME_BYTES);
        original = in.getText(Limits.NAME_BYTES);
        accepted = in.getText(Limits.NAME_BYTES);
        originalFields = InitialFields.read(in);
    }
}
