package org.consort.ring;

import java.util.Arrays;
import java.util.BitSet;
import org.consort.ring.Probe.Contact;
import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Finds out which members hear each other when the ring is stuck. A member that waits for the ring and sees no progress
 * for one period sends a {@link Probe} to the members that it watches in each period, and they answer. A ring that is
 * idle or makes progress sends none.
 *
 * <p>In a small ring, each member watches all others. In a large one, it watches its two neighbours, since a stuck ring
 * has a broken edge. Only a member that misses a neighbour becomes a <em>witness</em>: it watches all members, and
 * tells them what it finds. So the number of probes grows linearly with the size, and several failures take no longer
 * to find than one.
 *
 * <p>Silence is counted in periods that this member has observed, not in time. So its own pauses don't count.
 */
final class ResponseMonitor {

    private static final long PERIOD_NANOS = 20_000_000L;

    /** A member leaves it to the older witnesses if it hears this many. */
    private static final int ENOUGH_WITNESSES = 2;

    /**
     * A witness asks all members for a reply once in this many periods. More replies could pile up at a slow witness.
     */
    private static final int ROLL_CALL_PERIODS = 16;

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

    /** By rank: periods since the member's last probe. */
    private final int[] reportAge;

    /** By rank: how well the member is heard by the witness that hears it best. */
    private final Contact[] witnessed;

    /** By rank: the last step of a view change from which a frame has arrived. */
    private final int[] lastStep;

    private final BitSet watched = new BitSet();
    private final BitSet owedReply = new BitSet();

    /** The members that have not answered this witness's last roll call. */
    private final BitSet absent = new BitSet();

    private int periodsToRollCall;

    /** Whether answers to a roll call or to a view change are still coming in. */
    private boolean isReceivingAnswers;

    /** For how many periods this member has been a witness. */
    private int witnessPeriods;

    /** Periods since a member has taken another step of a view change that this one coordinates. */
    private int idlePeriods;

    private int askedPeriods;
    private long progress;
    private long dueNanos = Long.MAX_VALUE;

    ResponseMonitor(ViewLog log, MemberStatus status, ProtocolContext context) {
        this.ring = log.ring();
        this.log = log;
        this.status = status;
        this.context = context;
        // Each bypassed member sends probes to all others.
        periodNanos = PERIOD_NANOS * (1 + (ring.size() - ring.length()) / RingTopology.SMALL_SIZE);
        reportAge = new int[ring.size()];
        lastStep = new int[ring.size()];
        witnessed = new Contact[ring.size()];
        missed = new int[ring.size()];
        steady = new int[ring.size()];
        own = new Contact[ring.size()];
        reported = new Contact[ring.size()][];
        reset();
    }

    /** Any frame of this ring has arrived. */
    void onFrame(int rank, int kind) {
        boolean isStep = kind == MessageKind.REPORT
                || kind == MessageKind.ACCEPT
                || kind == MessageKind.REQUEST && lastStep[rank] == 0;
        if (isStep && kind != lastStep[rank]) {
            lastStep[rank] = kind;
            idlePeriods = 0;
            isReceivingAnswers = true;
        }
        // A member repeats its request even if it does not hear this one, and in a large ring it does not say so.
        if (isSmall() || kind != MessageKind.REQUEST) {
            missed[rank] = 0;
            isReceivingAnswers |= absent.get(rank);
            absent.clear(rank);
        }
    }

    void probed(int rank, Probe probe, long nowNanos) {
        reported[rank] = probe.isPartial() ? NOT_REPORTED : probe.contacts();
        reportAge[rank] = 0;
        if (probe.wantsReply()) {
            owedReply.set(rank);
        }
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

    /**
     * Begins the next period, if there is a reason. Returns true if one has ended, so that contacts may have changed.
     */
    boolean tick(Need need, boolean coordinates, long nowNanos) {
        boolean hasEnded = dueNanos != Long.MAX_VALUE;
        boolean isStuck = need == Need.IF_STUCK && progress == log.numbers().forgotten();
        boolean asks = need == Need.ALWAYS || hasEnded && isStuck;
        boolean probes = asks || askedPeriods > 0;
        progress = log.numbers().forgotten();
        askedPeriods = Math.max(0, askedPeriods - 1);
        dueNanos = probes || need != Need.NONE ? nowNanos + periodNanos : Long.MAX_VALUE;
        if (probes) {
            boolean isWitness = isSmall() || ring.isSelfBypassed() || asks && hasToWitness(coordinates);
            boolean isRollCall = startRollCall(isWitness);
            watch(asks);
            // In a large ring, a probe may be waiting behind the answers of all members.
            if (isSmall() || !isReceivingAnswers) {
                countSilence();
                witnessPeriods += isWitness ? 1 : 0;
                idlePeriods++;
            }
            isReceivingAnswers = false;
            combineReports();
            probe(asks, isWitness, isRollCall, coordinates);
        } else if (hasEnded) {
            reset();
        }
        return hasEnded;
    }

    /**
     * How well one member hears another, as far as this member knows. One that is not a witness is assumed to hear what
     * the witnesses hear.
     */
    Contact contact(int listener, int speaker) {
        Contact[] known = contactsOf(listener);
        if (known.length > 0) {
            return known[speaker];
        }
        return isSmall() || witnessed[listener] != Contact.HEARD ? Contact.HEARD : witnessed[speaker];
    }

    private Contact[] contactsOf(int rank) {
        if (rank == ring.self()) {
            return isPartial() ? NOT_REPORTED : own;
        }
        return own[rank] == Contact.HEARD ? reported[rank] : NOT_REPORTED;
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

    private boolean isSmall() {
        return ring.size() <= RingTopology.SMALL_SIZE;
    }

    /** True until this member has watched all others for long enough to find them late. */
    private boolean isPartial() {
        return !isSmall() && !isLateAfter(witnessPeriods, ring.self());
    }

    private boolean isLateAfter(int periods, int rank) {
        return periods * periodNanos > timeoutNanos(rank) / 2;
    }

    /** A coordinator also depends on its links to members that are not its neighbours. */
    private boolean hasToWitness(boolean coordinates) {
        boolean missesOne = false;
        int olderWitnesses = 0;
        for (int rank = 0; rank < ring.size(); rank++) {
            if (isInRing(rank)) {
                missesOne |= own[rank] != Contact.HEARD;
                olderWitnesses += rank < ring.self() && contactsOf(rank).length > 0 ? 1 : 0;
            }
        }
        return missesOne && olderWitnesses < ENOUGH_WITNESSES || coordinates && isLateAfter(idlePeriods, ring.self());
    }

    private boolean isInRing(int rank) {
        return !ring.isBypassed(rank) && !status.isGone(ring.id(rank));
    }

    private int neighbour(int direction) {
        int rank = ring.self();
        do {
            rank = Math.floorMod(rank + direction, ring.size());
        } while (rank != ring.self() && !isInRing(rank));
        return rank;
    }

    private boolean startRollCall(boolean isWitness) {
        if (!isWitness) {
            stopWitnessing();
        } else if (--periodsToRollCall < 0) {
            periodsToRollCall = ROLL_CALL_PERIODS;
            absent.set(0, ring.size());
            return true;
        }
        return false;
    }

    private void stopWitnessing() {
        witnessPeriods = 0;
        periodsToRollCall = 0;
        absent.clear();
    }

    private void watch(boolean asks) {
        int before = neighbour(-1);
        int after = neighbour(1);

        for (int rank = 0; rank < ring.size(); rank++) {
            boolean watches = isSmall() || ring.isBypassed(rank) || asks && (rank == before || rank == after);
            watched.set(rank, watches && rank != ring.self());
            if (!watches && !absent.get(rank)) {
                missed[rank] = 0;
                own[rank] = Contact.HEARD;
            }
        }
    }

    private void combineReports() {
        boolean isFirst = true;
        Arrays.fill(witnessed, Contact.HEARD);
        for (int rank = 0; rank < ring.size() && !isSmall(); rank++) {

            Contact[] contacts = isInRing(rank) ? contactsOf(rank) : NOT_REPORTED;
            for (int speaker = 0; speaker < contacts.length; speaker++) {
                if (isFirst || contacts[speaker].compareTo(witnessed[speaker]) < 0) {
                    witnessed[speaker] = contacts[speaker];
                }
            }
            isFirst &= contacts.length == 0;
        }
    }

    private void countSilence() {
        for (int rank = 0; rank < ring.size(); rank++) {
            if (!isSmall() && reported[rank].length > 0 && isLateAfter(++reportAge[rank], rank)) {
                reported[rank] = NOT_REPORTED;
            }
            if (rank != ring.self() && (watched.get(rank) || absent.get(rank))) {
                long silentNanos = ++missed[rank] * periodNanos;
                long timeoutNanos = timeoutNanos(rank);
                Contact unheard = silentNanos > timeoutNanos ? Contact.SILENT : Contact.LATE;
                own[rank] = silentNanos > timeoutNanos / 2 ? unheard : Contact.HEARD;
                steady[rank] = isResponsive(rank) ? steady[rank] + 1 : 0;
            }
        }
    }

    private void probe(boolean asks, boolean isWitness, boolean isRollCall, boolean coordinates) {
        boolean isPartial = isPartial();
        for (int rank = 0; rank < ring.size(); rank++) {
            // A bypassed member sends probes unasked, once the sequencer's probes have told it of this ring.
            boolean wantsReply = isRollCall
                    || (ring.isBypassed(rank)
                            ? ring.isSequencer()
                            : watched.get(rank) || status.isLeftOut(ring.id(rank)));
            // A coordinator may be too busy to see a roll call in time.
            boolean replies = owedReply.get(rank) || coordinates && reported[rank].length > 0;
            if ((isWitness || wantsReply || replies) && rank != ring.self() && !status.isGone(ring.id(rank))) {
                Frame frame = ring.id().begin(context.newFrame(), MessageKind.PROBE);
                new Probe(asks, wantsReply, isPartial, log.delivered(), own).write(frame);
                context.send(ring.id(rank), frame);
            }
        }
        owedReply.clear();
    }

    private void reset() {
        stopWitnessing();
        Arrays.fill(witnessed, Contact.HEARD);
        Arrays.fill(missed, 0);
        Arrays.fill(steady, 0);
        Arrays.fill(own, Contact.HEARD);
        Arrays.fill(reported, NOT_REPORTED);
    }
}
