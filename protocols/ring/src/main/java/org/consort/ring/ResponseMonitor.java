package org.consort.ring;

import java.util.Arrays;
import java.util.BitSet;
import org.consort.ring.Probe.Contact;
import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;

/**
 * Detects which members can communicate with each other when the ring is stuck. If a member is waiting for the ring and
 * sees no progress for one period, it sends a {@link Probe} in each period to the members that it monitors, and those
 * members respond. No probes are sent while the ring is idle or making progress.
 *
 * <p>In a small ring, each member monitors all other members. In a large ring, a member monitors only its two
 * neighbours, because a stuck ring must have a broken link between two neighbours. Only a member that stops receiving
 * frames from a neighbour becomes a <em>witness</em>, which monitors all members and reports its observations to them.
 * So the number of probes grows linearly with the size of the ring, and several failures are detected as quickly as
 * one.
 *
 * <p>Silence is counted in periods that this member has observed, and not in elapsed time, so pauses of this member's
 * own process do not count as silence.
 */
final class ResponseMonitor {

    private static final long PERIOD_NANOS = 20_000_000L;

    /**
     * A member does not become a witness (a monitor of all members) if it receives reports from this many older
     * witnesses.
     */
    private static final int ENOUGH_WITNESSES = 2;

    /**
     * A witness asks all members for a reply (a roll call) once in this many periods. More frequent replies could pile
     * up at a slow witness.
     */
    private static final int ROLL_CALL_PERIODS = 16;

    /** A member continues to send probes for this many periods after it was asked to. */
    private static final int ASKED_PERIODS = 3;

    /** The minimum response timeout, as a multiple of this monitor's period. */
    private static final int MIN_PERIODS = 6;

    private static final Contact[] NOT_REPORTED = {};

    /** Specifies when this member has to send probes. */
    enum Need {
        NONE,
        /** Probes are sent if the ring makes no progress, because this member is waiting for the ring. */
        IF_STUCK,
        /**
         * Probes are sent in every period, because this member is waiting for a member that the ring has continued
         * without.
         */
        ALWAYS
    }

    private final RingTopology ring;
    private final ViewLog log;
    private final MemberStatus status;
    private final ProtocolContext context;
    private final long periodNanos;

    /** For each rank, the number of periods since the last frame from that member. */
    private final int[] missed;

    /** For each rank, the number of consecutive periods in which that member has sent probes without being late. */
    private final int[] steady;

    private final Contact[] own;
    private final Contact[][] reported;

    /** For each rank, the number of periods since that member's last probe. */
    private final int[] reportAge;

    /** For each rank, the best contact with that member that any witness has reported. */
    private final Contact[] witnessed;

    /** For each rank, the message type of the last view change step that was received from that member. */
    private final int[] lastStep;

    private final BitSet watched = new BitSet();
    private final BitSet owedReply = new BitSet();

    /** The members that have not replied since this member, as a witness, last asked all members for a reply. */
    private final BitSet absent = new BitSet();

    private int periodsToRollCall;

    /** True while responses to a roll call or to a view change are still arriving. */
    private boolean isReceivingAnswers;

    /** For how many periods this member has been a witness. */
    private int witnessPeriods;

    /** The number of periods since any member last completed a step of the view change that this member coordinates. */
    private int idlePeriods;

    private int askedPeriods;
    private long progress;
    private long dueNanos = Long.MAX_VALUE;

    ResponseMonitor(ViewLog log, MemberStatus status, ProtocolContext context) {
        this.ring = log.ring();
        this.log = log;
        this.status = status;
        this.context = context;
        // Lengthen the period if many members are bypassed, because each bypassed member sends probes to all other
        // members.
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

    /** Records that a frame of this ring, of any type, has arrived from a member. */
    void onFrame(int rank, int kind) {
        boolean isStep = kind == MessageKind.REPORT
                || kind == MessageKind.ACCEPT
                || kind == MessageKind.REQUEST && lastStep[rank] == 0;
        if (isStep && kind != lastStep[rank]) {
            lastStep[rank] = kind;
            idlePeriods = 0;
            isReceivingAnswers = true;
        }
        // In a large ring, a REQUEST does not count as contact. A member repeats its request even if it receives
        // nothing from this member, and in a large ring it does not report that failure.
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

    /** Returns true if no period is running, or the current period has ended. */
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
     * Ends the current period, sends probes if necessary, and begins the next period if monitoring is still needed.
     * Returns true if a period has ended, in which case the contacts may have changed.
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
            // In a large ring, do not count silence while responses are still arriving, because a probe may be queued
            // behind the responses of all members.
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
     * Returns how well the member {@code listener} receives frames from the member {@code speaker}, according to the
     * reports that have arrived here. A listener that is not a witness is assumed to have the same contacts as the
     * witnesses.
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

    /**
     * Returns true if the member has been responsive for so long that any member that can't receive its frames would
     * have reported this by now.
     */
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

    /**
     * Returns true if this member's observations are incomplete, because it has not monitored all other members for
     * long enough to detect late members.
     */
    private boolean isPartial() {
        return !isSmall() && !isLateAfter(witnessPeriods, ring.self());
    }

    private boolean isLateAfter(int periods, int rank) {
        return periods * periodNanos > timeoutNanos(rank) / 2;
    }

    /**
     * Returns true if this member must become a witness, which monitors all members. That is the case if a monitored
     * member is late and there are too few older witnesses. It is also the case for a coordinator whose view change
     * makes no progress, because a coordinator also depends on its links to members that are not its neighbours.
     */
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
        Contact[] contacts = contactsToReport();
        for (int rank = 0; rank < ring.size(); rank++) {
            // Only the sequencer asks a bypassed member for a reply. Once the bypassed member has learned of this ring
            // from the sequencer's probes, it sends probes without being asked.
            boolean wantsReply = isRollCall
                    || (ring.isBypassed(rank)
                            ? ring.isSequencer()
                            : watched.get(rank) || status.isLeftOut(ring.id(rank)));
            // A coordinator replies to witnesses without being asked, because it may be too busy to process a roll call
            // in time.
            boolean replies = owedReply.get(rank) || coordinates && reported[rank].length > 0;
            if ((isWitness || wantsReply || replies) && rank != ring.self() && !status.isGone(ring.id(rank))) {
                Frame frame = ring.id().begin(context.newFrame(), MessageKind.PROBE);
                new Probe(asks, wantsReply, isPartial, log.delivered(), contacts).write(frame);
                context.send(ring.id(rank), frame);
            }
        }
        owedReply.clear();
    }

    /**
     * Returns this member's contacts. In a small ring, a member that can't hear this one counts as late, so that a
     * third member learns of that link even if it gets no report from its other end. Lateness is not passed back in
     * this way.
     */
    private Contact[] contactsToReport() {
        Contact[] contacts = own.clone();
        for (int rank = 0; isSmall() && rank < contacts.length; rank++) {
            if (contact(rank, ring.self()) == Contact.SILENT) {
                contacts[rank] = Contact.LATE;
            }
        }
        return contacts;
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
