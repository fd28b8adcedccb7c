package org.consort.ring;

import java.util.Arrays;
import org.consort.ring.Probe.Contact;
import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Finds out which members hear each other when the ring is stuck. A member that waits for the ring and sees no progress for one period sends
 * a {@link Probe} to all others in each period, and they do the same. A ring that is idle or makes progress sends none.
 *
 * <p>Silence is counted in periods that this member has observed, not in time. So its own pauses don't count.
 */
final class ResponseMonitor {

    private static final long PERIOD_NANOS = 20_000_000L;

    /** The period grows with each multiple of this size, since every member probes every other. */
    private static final int MEMBERS_PER_PERIOD = 8;

    /** A member continues to send probes for this many periods after it was asked to. */
    private static final int ASKED_PERIODS = 3;

    /** The shortest timeout. */
    private static final int MIN_PERIODS = 6;

    private static final Contact[] NOT_REPORTED = {};

    /** Why this member may have to send probes. */
    enum Need {
        NONE,
        /** It waits for the ring. */
        IF_STUCK,
        /** It waits for a member that the ring has continued without. */
        ALWAYS
    }

    private final RingTopology ring;
    private final ViewLog log;
    private final MemberStatus status;
    private final ProtocolContext context;
    private final long periodNanos;

    /** By rank: periods since the member was heard. */
    private final int[] missed;

    /** By rank: periods for which the member has been sending probes without being late. */
    private final int[] steady;

    private final Contact[] own;
    private final Contact[][] reported;
    private int askedPeriods;
    private long progress;
    private long dueNanos = Long.MAX_VALUE;

    ResponseMonitor(ViewLog log, MemberStatus status, ProtocolContext context) {
        this.ring = log.ring();
        this.log = log;
        this.status = status;
        this.context = context;
        periodNanos = PERIOD_NANOS * ((ring.size() + MEMBERS_PER_PERIOD - 1) / MEMBERS_PER_PERIOD);
        missed = new int[ring.size()];
        steady = new int[ring.size()];
        own = new Contact[ring.size()];
        reported = new Contact[ring.size()][];
        reset();
    }

    /** Any frame of this ring has arrived. */
    void onFrame(int rank) {
        missed[rank] = 0;
    }

    void probed(int rank, Probe probe, long nowNanos) {
        reported[rank] = probe.contacts();
        if (probe.asks()) {
            askedPeriods = ASKED_PERIODS;
            dueNanos = dueNanos == Long.MAX_VALUE ? nowNanos : dueNanos;
        }
    }

    /** False while a period runs. */
    boolean isDue(long nowNanos) {
        return dueNanos == Long.MAX_VALUE || nowNanos >= dueNanos;
    }

    long periodNanos() {
        return periodNanos;
    }

    long nextDeadlineNanos() {
        return dueNanos;
    }

    /** Begins the next period, if there is a reason. Returns true if one has ended, so that contacts may have changed. */
    boolean tick(Need need, long nowNanos) {
        boolean hasEnded = dueNanos != Long.MAX_VALUE;
        boolean isStuck = need == Need.IF_STUCK && progress == log.numbers().forgotten();
        boolean asks = need == Need.ALWAYS || hasEnded && isStuck;
        boolean probes = asks || askedPeriods > 0;
        progress = log.numbers().forgotten();
        askedPeriods = Math.max(0, askedPeriods - 1);
        dueNanos = probes || need != Need.NONE ? nowNanos + periodNanos : Long.MAX_VALUE;
        if (probes) {
            countSilence();
            probe(asks);
        } else if (hasEnded) {
            reset();
        }
        return hasEnded;
    }

    /** How well one member hears another, as far as this member knows. */
    Contact contact(int listener, int speaker) {
        Contact[] known = listener == ring.self() ? own : reported[listener];
        return known.length == 0 || own[listener] != Contact.HEARD ? Contact.HEARD : known[speaker];
    }

    /** True if the member sends probes, and is not late. */
    boolean isResponsive(int rank) {
        return rank == ring.self() || reported[rank].length > 0 && own[rank] == Contact.HEARD;
    }

    /** True if the member has been responsive for so long that any member that does not hear it has said so. */
    boolean isSteady(int rank) {
        return steady[rank] * periodNanos > timeoutNanos(rank);
    }

    /** True if no frame has arrived from the member for half of its timeout. */
    boolean isLate(int rank) {
        return own[rank] != Contact.HEARD;
    }

    /** How long a member may take to answer. */
    long timeoutNanos(int rank) {
        return Math.max(context.responseTimeoutNanos(ring.id(rank)), MIN_PERIODS * periodNanos);
    }

    private void countSilence() {
        for (int rank = 0; rank < ring.size(); rank++) {
            if (rank != ring.self()) {
                long silentNanos = ++missed[rank] * periodNanos;
                long timeoutNanos = timeoutNanos(rank);
                Contact unheard = silentNanos > timeoutNanos ? Contact.SILENT : Contact.LATE;
                own[rank] = silentNanos > timeoutNanos / 2 ? unheard : Contact.HEARD;
                steady[rank] = isResponsive(rank) ? steady[rank] + 1 : 0;
            }
        }
    }

    private void probe(boolean asks) {
        Probe probe = new Probe(asks, log.delivered(), own);
        for (int rank = 0; rank < ring.size(); rank++) {
            if (rank != ring.self() && !status.isGone(ring.id(rank))) {
                Frame frame = ring.id().begin(context.frame(), MessageKind.PROBE);
                probe.write(frame);
                context.send(ring.id(rank), frame);
            }
        }
    }

    private void reset() {
        Arrays.fill(missed, 0);
        Arrays.fill(steady, 0);
        Arrays.fill(own, Contact.HEARD);
        Arrays.fill(reported, NOT_REPORTED);
    }
}
