package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementStatus;
import org.consort.models.DeclinedException;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * One agreement at this member. It decides when this member sends a message about the agreement, and when it writes a report to the log.
 *
 * <p>A proposal is sent at once. Answers to other members are combined: a member that does not know yet that all hold the same value sends at most
 * one message per gap. A member that knows it writes a report to the log. Messages may be lost, so members repeat them with exponential backoff until
 * the agreement is settled. Then they send nothing.
 *
 * <p>Called on the group's thread, except {@link #standing}.
 */
final class AgreementState {

    /**
     * After this many quiet turns a member whose value has converged repeats its message, and waits longer each time. Until then its report is
     * probably still on its way to the log.
     */
    private static final int TIMEOUT_TURNS_AT_REST = 2;

    /** After this many quiet turns a member whose value has not converged waits longer each time. */
    private static final int TIMEOUT_TURNS = 8;

    /** The delay doubles with each turn, up to 128 gaps. */
    private static final int MOST_DOUBLINGS = 7;

    private static final int ASLEEP = 0;

    private final AgreementLog log;
    private final GossipExchange exchange;
    private final GossipContext gossip;
    private final Runnable turns = this::turn;
    private final Runnable answers = this::answer;
    private volatile Optional<AgreementStatus<?>> standing = Optional.empty();
    private Optional<ValueDigest> reported = Optional.empty();
    private boolean isToRetract;
    private boolean isUnsaid;
    private boolean isAsked;
    private boolean isDropped;
    private boolean isSaying;
    private int quietTurns;
    private int gaps = ASLEEP;

    AgreementState(AgreementLog log, GossipExchange exchange, GossipContext gossip) {
        this.log = log;
        this.exchange = exchange;
        this.gossip = gossip;
    }

    AgreementLog log() {
        return log;
    }

    GossipExchange exchange() {
        return exchange;
    }

    /** The status of the agreement at this member. Any thread. */
    Optional<AgreementStatus<?>> standing() {
        return standing;
    }

    /** Enters a view, or continues in the view of the machine that this one replaces. */
    void enter(boolean isNew, MemberId self) {
        exchange.enter(gossip.view());
        if (isNew) {
            log.enter();
            isToRetract = false;
            isUnsaid = !exchange.isVoid();
        }
        reported = log.reported(self);
        publish();
        if (!isAtRest(exchange.rest())) {
            soon();
        }
    }

    /** The agreement was dropped. */
    void drop() {
        isDropped = true;
    }

    /** Proposes a value of this member. */
    void propose(Object value) {
        if (!exchange.propose(value)) {
            return;
        }
        isUnsaid = true;
        if (reported.isPresent()) {
            reported = Optional.empty();
            retract();
        }
        if (gaps == ASLEEP) {
            turn();
        } else {
            soon();
        }
    }

    /** Checks again whether the value can move, for example after a move function was registered. */
    void reevaluate() {
        if (!isAtRest(exchange.rest())) {
            soon();
        }
    }

    /** @throws DeclinedException unless the settled value is the one that this member holds, with all its proposals */
    void checkSettled() {
        if (!isSettledAs(exchange.rest())) {
            throw log.unsettled(gossip.view());
        }
    }

    /**
     * Handles a message from another member.
     *
     * @param asks whether the sender does not know yet that all members hold the same value; members that know it then answer with their value
     */
    void hear(MemberId from, boolean asks, ByteReader in) {
        if (exchange.hear(from, in)) {
            publish();
            soon();
        } else if (asks && !isAsked && (exchange.isVoid() || exchange.rest().isPresent())) {
            isAsked = true;
            gossip.call(answers, 1);
        }
    }

    private void answer() {
        isAsked = false;
        if (gossip.isMember() && !isSaying && !isDropped) {
            say(false);
        }
    }

    /** The log has decided whether the agreement is settled. */
    void decided() {
        log.settled().ifPresent(settled -> exchange.settled(settled.held()));
        exchange.rest().ifPresent(log::share);
        publish();
        if (gaps == ASLEEP && !isAtRest(exchange.rest())) {
            soon();
        }
    }

    private void soon() {
        quietTurns = 0;
        if (gaps != 1 && gossip.isMember()) {
            call(1);
        }
    }

    private void call(int after) {
        gaps = after;
        gossip.call(turns, after);
    }

    /** Runs when the delay is over: moves the value, then sends a message or a report if one is due. */
    private void turn() {
        gaps = ASLEEP;
        if (!gossip.isMember() || isDropped) {
            return;
        }
        boolean isNew = isUnsaid && !isSaying || exchange.move();
        quietTurns = isNew ? 0 : quietTurns + 1;
        Optional<HeldValue> rest = exchange.rest();
        int timeoutTurns = rest.isPresent() ? TIMEOUT_TURNS_AT_REST : TIMEOUT_TURNS;
        boolean isDone = isAtRest(rest);
        if (isNew || !isDone && (rest.isEmpty() || quietTurns > timeoutTurns)) {
            say(!isDone);
        }
        if (!isNew) {
            report(rest);
        } else if (isToRetract) {
            retract();
        }
        publish();
        if (!isAtRest(rest)) {
            call(1 << Math.min(MOST_DOUBLINGS, Math.max(0, quietTurns - timeoutTurns)));
        }
    }

    private void say(boolean asks) {
        isUnsaid = isSaying;
        if (isSaying) {
            return;
        }
        isSaying = true;
        ByteWriter out = new ByteWriter().putLong(log.id()).putByte(asks ? 1 : 0);
        exchange.say(out);
        gossip.say(out.buffer(), outcome -> {
            isSaying = false;
            isUnsaid |= outcome instanceof Outcome.NotExecuted;
            if (isUnsaid) {
                soon();
            }
        });
    }

    private void report(Optional<HeldValue> rest) {
        Optional<ValueDigest> digest = rest.map(HeldValue::digest);
        if (digest.isPresent() && !digest.equals(reported)) {
            reported = digest;
            isToRetract = false;
            order(RequestCodec.report(
                    log.id(),
                    gossip.view().index(),
                    digest.get(),
                    gossip.reportsFullValue() ? rest : Optional.empty()));
        } else if (isToRetract) {
            retract();
        }
    }

    private void retract() {
        isToRetract = false;
        order(RequestCodec.retract(log.id()));
    }

    /** Submits an entry. If it is rejected, a later turn submits a report or a retraction, whichever is right then. */
    private void order(java.nio.ByteBuffer entry) {
        Consumer<Outcome<ByteBuffer>> then = outcome -> {
            if (outcome instanceof Outcome.NotExecuted) {
                reported = Optional.empty();
                isToRetract = true;
                soon();
            }
        };
        gossip.order(entry, then);
    }

    /** Whether there is nothing left to do: the agreement is settled, or nobody has proposed anything. */
    private boolean isAtRest(Optional<HeldValue> rest) {
        return !isUnsaid && exchange.isVoid() || isSettledAs(rest);
    }

    private boolean isSettledAs(Optional<HeldValue> rest) {
        Optional<SettledValue> settled = log.settled();
        return settled.isPresent()
                && rest.isPresent()
                && settled.get().held().digest().equals(rest.get().digest());
    }

    private void publish() {
        Optional<AgreementStatus<?>> shown = log.settled().map(settled -> standing(settled));
        Optional<AgreementStatus<?>> here = exchange.standing();
        boolean same = here.isEmpty()
                || shown.isPresent() && shown.get().version() == here.get().version();
        standing = same ? shown : here;
    }

    /** The status of the agreement with this settled value. */
    AgreementStatus<?> standing(SettledValue settled) {
        HeldValue held = settled.held();
        return new AgreementStatus<>(
                held.value(log.kind()),
                held.spread(),
                held.contributors(),
                held.digest().first(),
                Optional.of(settled.receipt()));
    }
}
