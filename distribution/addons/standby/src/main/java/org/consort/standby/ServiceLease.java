package org.consort.standby;

import static org.consort.standby.StandbyTable.step;
import static org.consort.standby.StandbyTable.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.consort.standby.StandbyTable.Row;

/**
 * One candidate's side of the lease on a service. Not thread-safe.
 *
 * <p>The holder renews the lease by rewriting the service's row periodically. Its deadline counts from when it
 * <em>sent</em> the last acknowledged write. The other candidates count the lease from when they <em>received</em> that
 * revision, and claim the row only if it has not changed for the whole lease. Therefore the holder's deadline always
 * passes first, however long messages take. Clocks need not agree, but their rates must be within 1 %.
 */
final class ServiceLease {

    /**
     * The part of the lease that is reserved for the daemon to die and for the kernel to remove the address. Together
     * with the allowance for clock drift, it makes up 2 s of the default lease.
     */
    private static final long STOP_MARGIN_MILLIS = 1940;

    private static final String HOLDER = "holder";
    private static final String CLAIM = "claim";
    private static final String LEASE_MILLIS = "leaseMillis";

    /**
     * The field with the name of the candidate that was last allowed to start the daemon. It is cleared when that
     * candidate confirms that the daemon has stopped.
     */
    private static final String RUNNING = "running";

    /**
     * The field with the timeline in which the daemon was last allowed to start. If the group is now in another
     * timeline, the row may be stale.
     */
    private static final String TIMELINE = "timeline";

    /**
     * The state of a candidate, as {@code standby list} shows it. It has no effect on which candidate may hold the
     * lease.
     */
    enum State {
        READY,
        FAILED,
        STARTING,
        ACTIVE,
        STOPPING,
        /** The candidate's node is stopping, so the candidate does not take over any service. */
        DRAINED
    }

    private final StandbyTable table;
    private final StandbySettings settings;
    private final String name;
    private final LongSupplier clockMillis;
    private final String holderKey;
    private final String candidateKey;
    private final String node;

    private State state = State.READY;
    private String failure = "";

    private Row row = new Row(0, Map.of());
    private Row move = row;
    private OptionalLong nodeStopsAtMillis = OptionalLong.empty();
    private long receivedMillis;
    private long unchangedSinceMillis;

    private String claim = "";
    private String timeline = "";
    private long token;
    private long deadlineMillis;
    private long notBeforeMillis;
    private boolean mayRelease;

    ServiceLease(StandbyTable table, StandbySettings settings, String name, LongSupplier clockMillis)
            throws IOException {
        this.node = table.nodeName();
        this.table = table;
        this.settings = settings;
        this.name = name;
        this.clockMillis = clockMillis;
        this.holderKey = "holder/" + settings.service();
        this.candidateKey = "candidate/" + settings.service() + "/" + name;
    }

    /** Sets the state and failure message that subsequent transactions publish for this candidate. */
    void report(State newState, String newFailure) {
        state = newState;
        failure = newFailure;
    }

    /**
     * Reads the service's row while this candidate does not hold the lease. Also releases this candidate's last claim,
     * if its daemon is known not to be running.
     */
    void observe() throws IOException {
        commit(List.of());
        if (mayRelease && row.get(CLAIM).equals(claim) && !holder().isEmpty()) {
            write(ifSameValue(), Map.of(HOLDER, "", RUNNING, unfenced().orElse("")));
        }
    }

    /** Claims the lease if it was released or has expired. The daemon must not start before {@link #activate}. */
    boolean tryAcquire() throws IOException {
        observe();
        boolean isOffered = holder().isEmpty() && moveTarget().orElse(name).equals(name);
        if (nodeStopsAtMillis.isPresent()
                || !isOffered && clockMillis.getAsLong() < unchangedSinceMillis + rowLeaseMillis()) {
            return false;
        }
        claim = UUID.randomUUID().toString();
        // If the outcome of the claim stays unknown, no daemon is started, so the claim can safely be released.
        mayRelease = true;
        long sentMillis = clockMillis.getAsLong();
        if (!write(
                step("ifRevision", holderKey, Map.of("revision", row.revision())),
                Map.of(HOLDER, name, CLAIM, claim, LEASE_MILLIS, Long.toString(settings.leaseMillis())))) {
            return false;
        }
        // Read the timeline after the claim, so that it cannot be older than the timeline in which the claim was
        // written.
        timeline = table.timeline()
                .orElseThrow(() ->
                        new IOException("the node has not met another member yet; if this lasts, check its seeds"));
        notBeforeMillis = receivedMillis + (timeline.equals(row.get(TIMELINE)) ? 0 : StandbySettings.MAX_LEASE_MILLIS);
        deadlineMillis = sentMillis + holdMillis();
        token = row.revision();
        mayRelease = false;
        return true;
    }

    /** Returns true while an earlier holder could still be running although the group has lost its record. */
    boolean mustWait() {
        return clockMillis.getAsLong() < notBeforeMillis;
    }

    /**
     * Returns the earlier holder that has not confirmed that its daemon has stopped, unless that holder is this
     * candidate.
     */
    Optional<String> unfenced() {
        return Optional.of(row.get(RUNNING)).filter(other -> !other.isEmpty() && !other.equals(name));
    }

    /**
     * Renews the lease, and records that all earlier holders have stopped. If the lease is then held, the daemon may
     * start.
     */
    void activate() throws IOException {
        renew(Map.of(RUNNING, name, TIMELINE, timeline));
    }

    /** Renews the lease, which extends the deadline, or detects that the lease is lost. */
    void renew() throws IOException {
        renew(Map.of());
    }

    private void renew(Map<String, String> changes) throws IOException {
        long sentMillis = clockMillis.getAsLong();
        // Never renew a lease that has already lapsed, because there may have been another holder in a part of the
        // history that the group has lost.
        boolean isRenewed = isHeld() && write(ifSameValue(), changes) && isHeld();
        deadlineMillis = isRenewed ? sentMillis + holdMillis() : 0;
    }

    /**
     * Stops holding the lease. If the daemon and the address are known to be gone, the next {@link #observe} releases
     * the lease. Otherwise the lease must expire.
     */
    void end(boolean isGone) {
        deadlineMillis = 0;
        mayRelease = isGone;
    }

    /** Removes this candidate from the service's list of candidates. */
    void withdraw() throws IOException {
        observe();
        table.commit(List.of(step("delete", candidateKey, Map.of())));
    }

    boolean isHeld() {
        return clockMillis.getAsLong() < deadlineMillis;
    }

    /** Returns the time at which the daemon must be killed, unless the lease is renewed. */
    long deadlineMillis() {
        return deadlineMillis;
    }

    /** Returns the fencing token, which is greater than the token of every earlier holder. */
    long token() {
        return token;
    }

    /** Returns the name of the holder at the last read; empty if there was none. */
    String holder() {
        return row.get(HOLDER);
    }

    /** Returns the candidate to which an operator has asked to move the service from its current holder, if any. */
    Optional<String> moveTarget() {
        return Optional.of(move.get("to"))
                .filter(to -> !to.isEmpty() && move.get(CLAIM).equals(row.get(CLAIM)));
    }

    /**
     * Returns the time at which this candidate's node will stop waiting for the hand-over and leave. Empty unless the
     * node is stopping.
     */
    OptionalLong nodeStopsAtMillis() {
        return nodeStopsAtMillis;
    }

    private long holdMillis() {
        return settings.leaseMillis() * 99 / 100 - STOP_MARGIN_MILLIS;
    }

    private long rowLeaseMillis() {
        return row.revision() == 0 ? 0 : Long.parseLong(row.get(LEASE_MILLIS));
    }

    /**
     * Returns the condition that the row's value is unchanged. It does not compare the revision, because a renewal with
     * an unknown outcome may have changed the revision.
     */
    private Map<String, Object> ifSameValue() {
        return step("ifValue", holderKey, Map.of("text", text(row.fields())));
    }

    private boolean write(Map<String, Object> condition, Map<String, String> changes) throws IOException {
        Map<String, Object> fields = new HashMap<>(row.fields());
        fields.putAll(changes);
        return commit(List.of(condition, step("put", holderKey, Map.of("text", text(fields)))));
    }

    /**
     * Executes a transaction with the given steps, and returns false if a condition fails. Each transaction also
     * publishes this candidate's state, and reads the service's rows.
     */
    private boolean commit(List<Map<String, Object>> first) throws IOException {
        String status = text(Map.of(
                "state", state.name().toLowerCase(Locale.ROOT),
                "failure", failure,
                "node", node,
                "token", Long.toString(token),
                "address", settings.address()));
        List<Map<String, Object>> steps = new ArrayList<>(first);
        steps.add(step("put", candidateKey, Map.of("text", status, "timeToLiveMillis", settings.leaseMillis())));
        steps.add(step("get", holderKey, Map.of()));
        steps.add(step("get", "move/" + settings.service(), Map.of()));
        steps.add(step("get", "stopping/" + node, Map.of()));
        Optional<List<Row>> rows = table.commit(steps);
        rows.ifPresent(read -> received(read.get(0), read.get(1), read.get(2)));
        return rows.isPresent();
    }

    private void received(Row newRow, Row newMove, Row stopping) {
        long nowMillis = clockMillis.getAsLong();
        nodeStopsAtMillis = stopping.revision() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(nodeStopsAtMillis.orElse(nowMillis + Long.parseLong(stopping.get("limitMillis"))));
        // Also restart the lease timer after a long gap between reads. After an outage of the whole group, this gives
        // the old holder time to release the lease, so that it is not fenced.
        if (newRow.revision() != row.revision() || nowMillis - receivedMillis > holdMillis()) {
            unchangedSinceMillis = nowMillis;
        }
        receivedMillis = nowMillis;
        row = newRow;
        move = newMove;
    }
}
