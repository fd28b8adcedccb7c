package org.consort.services.machine;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.service.ServiceInfo.Role;
import org.consort.services.machine.Deployments.Arrival;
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
 * <p>Another release takes over only on purpose: when it is {@linkplain Deployments deployed} at as many replicas as
 * the serving release has, when the last serving replica is stopped after it was deployed, or on an operator's command.
 * In this <em>handover</em>, calls pause, a serving replica writes a checkpoint of all calls, the serving replicas
 * stand by, and the replicas of the next release load the checkpoint.
 *
 * <p>A service that does not {@linkplain ServiceDescriptor#replaysCalls replay calls} has releases too, because an
 * earlier release drops the part of the state that it does not know. A stateless one has only the release
 * {@link #NONE}.
 */
final class Releases {

    static final String NONE = "";

    private final ReplicatedService service;
    private final Replicas replicas;
    private final Deployments deployments;

    /** The release whose replicas serve, or are loading the state to serve. */
    private String current = NONE;

    /** The release that should serve. It differs from {@link #current} while a handover is due. */
    private String next = NONE;

    /** The release that has served last, and so has executed the calls since the checkpoint. */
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
        this.deployments = new Deployments(replicas, service.machine()::level);
    }

    Deployments deployments() {
        return deployments;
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

    /** Whether no replica may serve: there is none, or each has a release that can't take over by itself. */
    boolean isBlocked() {
        return replicas.all().stream()
                .filter(replica -> isLevelZero()
                        || !replica.is(Role.STANDBY)
                        || candidates().contains(replica.release()))
                .noneMatch(this::mayServe);
    }

    /** Returns the releases that may serve without another request, in the order of preference. */
    private List<String> candidates() {
        return List.of(next, current, original);
    }

    /** Whether a deployed release stands by while only one replica serves. */
    boolean dependsOnLastReplica() {
        return service.serving().size() == 1
                && !isHandingOver()
                && pending().findAny().isPresent();
    }

    /**
     * Returns true if the replica may be part of a rollback that would stop the last serving replica, although its
     * release can't take over by itself.
     */
    boolean needsConfirmation(Replica replica) {
        long rank = replicas.with(Role.STANDBY).stream()
                .filter(other -> other.release().equals(replica.release()) && other.since() <= replica.since())
                .count();
        return deployments.isUnconfirmed(replica) && rank >= service.serving().size();
    }

    /** Returns the standby replicas that were deployed since the last takeover, the earliest first. */
    private Stream<Replica> pending() {
        return replicas.with(Role.STANDBY).stream()
                .filter(replica -> !isCurrent(replica) && deployments.isPending(replica));
    }

    private boolean isLevelZero() {
        return service.machine().level() < Levels.DEPLOYMENTS;
    }

    private boolean isSaved() {
        return !service.state().hasUnsavedCalls();
    }

    /**
     * Returns true if the replica's release may serve. Any release may serve if all confirmed calls are in a
     * checkpoint, because no caller has seen the effects of an unconfirmed call. Imported calls have no release.
     */
    private boolean mayServe(Replica replica) {
        return !service.hasUnsavedResults()
                || original.equals(NONE)
                || replica.release().equals(original)
                || replica.release().equals(accepted);
    }

    // ---- log events

    /**
     * Puts a replica of another release on standby after it has loaded a checkpoint. A deployment wins a tie in the
     * number of replicas. A rollout therefore hands over when a node starts, and does not depend on how the last old
     * node stops.
     */
    void loaded(Replica replica, long index) {
        replicas.put(replica.withRole(Role.STANDBY, index));
        if (isLevelZero()) {
            next = replica.release();
            return;
        }
        Arrival arrival = deployments.loaded(replica, candidates());
        if (arrival != Arrival.RESTART && lead(replica.release()) >= (arrival == Arrival.AMBIGUOUS ? 1 : 0)) {
            next = replica.release();
        }
    }

    /** Records that a replica of the current release serves. A rollback can cancel a handover that is still due. */
    void served(Replica replica) {
        if (!isLevelZero()
                && !replica.release().equals(NONE)
                && deployments.loaded(replica, candidates()) != Arrival.RESTART
                && lead(next) < 0) {
            next = current;
        }
    }

    /** Returns how many more replicas were deployed with this release than the current release has. */
    private long lead(String release) {
        return pending().filter(replica -> replica.release().equals(release)).count()
                - replicas.all().stream()
                        .filter(replica -> isCurrent(replica) && !replica.is(Role.SAVING))
                        .count();
    }

    /** Lets the release that was deployed last take over, because the last serving replica is being stopped. */
    void lastReplicaStops() {
        if (next.equals(current)) {
            pending()
                    .filter(replica -> !service.machine().departures().isLeaving(replica.member()))
                    .forEach(replica -> next = replica.release());
        }
    }

    /**
     * Applies an operator's command that the given member's release takes over. Returns the reason if it is refused.
     */
    Optional<String> promote(MemberId member) {
        Optional<Replica> standby = replicas.of(member).filter(replica -> replica.is(Role.STANDBY));
        if (standby.isEmpty()) {
            return Optional.of("this node has no replica that stands by");
        } else if (!isSaved()
                && !mayServe(standby.get())
                && !service.checkpoints().isPossible()) {
            return Optional.of("release '" + original + "' has not saved its last calls; the status says what to do");
        }
        next = standby.get().release();
        return Optional.empty();
    }

    /** Begins to remember deployments, because the version level has been raised. May be called repeatedly. */
    void levelChanged() {
        if (!isLevelZero() && !current.equals(NONE)) {
            deployments.levelChanged();
        }
    }

    /** Returns true if the service has been at level 0 without releases, and waits for a replica to name one. */
    boolean isUnnamed() {
        return !isLevelZero() && current.equals(NONE) && service.descriptor().stateful();
    }

    /** Returns the release under which a member's request is recorded. The first one names an unnamed service. */
    String requested(String release) {
        if (isUnnamed() && service.state().hasCheckpoint()) {
            current = release;
            next = release;
            original = release;
            accepted = release;
            List.copyOf(replicas.all()).forEach(replica -> replicas.put(replica.withRelease(release)));
            levelChanged();
        }
        return service.descriptor().replaysCalls() || !isLevelZero() ? release : NONE;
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
            replicas.of(member).ifPresent(replica -> {
                accepted = replica.release();
                next = isLevelZero() ? next : accepted;
            });
        }
    }

    /**
     * Re-evaluates which release should serve, after the replicas or the checkpoint have changed. Never changes the
     * role of a serving replica.
     */
    void settle(long index) {
        boolean isServing = replicas.has(Role.READY);
        if (!isServing && !replicas.has(Role.SAVING)) {
            switchTo(isLevelZero() ? strongest(this::mayServe) : successor(), index);
        }
        if (isServing || !service.hasUnsavedResults()) {
            if (isServing && !original.equals(current)) {
                deployments.takenOver();
            }
            original = isServing || isLevelZero() ? current : original;
            accepted = current;
            originalFields = replicas.with(Role.READY).stream()
                    .map(Replica::fields)
                    .findFirst()
                    .orElse(InitialFields.NONE);
        }
        if (isLevelZero()) {
            next = strongest(replica -> true);
        } else if (replicas.with(Role.STANDBY).stream().noneMatch(this::isNext)) {
            next = current;
        }
        if (service.machine().departures().stopsAll(service.serving())) {
            lastReplicaStops();
        }
        if (!isHandingOver()) {
            replicas.with(Role.STANDBY).stream().filter(this::isCurrent).forEach(replica -> reload(replica, index));
        }
    }

    /**
     * Returns the release whose replicas load the state while none serves. A release that has lost all its replicas
     * before it could serve has not replaced the original one.
     */
    private String successor() {
        if (!service.state().hasCheckpoint()) {
            return replicas.with(Role.LOADING).stream()
                    .map(Replica::release)
                    .findFirst()
                    .orElse(current);
        }
        return candidates().stream()
                .filter(release -> replicas.all().stream()
                        .anyMatch(replica -> replica.release().equals(release)
                                && (isCurrent(replica) || replica.is(Role.STANDBY))
                                && mayServe(replica)))
                .findFirst()
                .orElse(current);
    }

    private void switchTo(String release, long index) {
        if (!release.equals(current)) {
            next = next.equals(current) && !isLevelZero() ? release : next;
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
     * Returns the release with the most replicas among the candidates, which is the choice in logs of level 0. A
     * replica of a release other than the current one counts only once it has loaded a checkpoint.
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
