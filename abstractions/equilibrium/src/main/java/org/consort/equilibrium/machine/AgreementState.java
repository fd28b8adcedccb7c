package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementStatus;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * One agreement at this member. It decides when this member sends a message about the agreement, and when it writes a
 * report to the log.
 *
 * <p>A proposal is sent immediately. Replies to other members are batched: until a member has learned that all members
 * hold the same value, it sends at most one message per <em>gap</em>, the configured gossip interval. Once it has
 * learned this, it writes a report to the log. Messages may be lost, so members repeat them with exponential backoff
 * until the agreement is settled. Then they send nothing.
 *
 * <p>A freeze holds proposals back, so waiting would batch nothing. During a freeze, a member therefore also takes
 * <em>prompt turns</em>, which pass on new information at once. The regular turns still repeat lost messages.
 *
 * <p>All methods except {@link #status} are called on the group's thread.
 */
final class AgreementState {

    /**
     * The number of gossip turns without a change after which a member whose value has converged repeats its message,
     * with exponential backoff. Until then, its report is probably still on its way to the log.
     */
    private static final int CONVERGED_TIMEOUT_TURNS = 2;

    /**
     * The number of gossip turns without a change after which a member whose value has not converged starts to back off
     * exponentially.
     */
    private static final int TIMEOUT_TURNS = 8;

    /** The delay doubles with each turn, up to 128 gaps. */
    private static final int MAX_DOUBLINGS = 7;

    /**
     * Limits the backoff during a freeze to 8 gaps, because callers and new proposals have to wait until the freeze
     * ends.
     */
    private static final int MAX_FREEZE_DOUBLINGS = 3;

    /**
     * A freeze is aborted after this many gaps in one view. A move function that never converges would otherwise block
     * proposals forever.
     */
    static final int FREEZE_TIMEOUT_GAPS = 1000;

    /**
     * The maximum number of prompt turns in one freeze. A move function that never converges would otherwise keep the
     * network and the group's thread busy until the freeze times out.
     */
    private static final int MAX_PROMPT_TURNS = 128;

    private static final int ASLEEP = 0;

    private final AgreementLog log;
    private final GossipExchange exchange;
    private final GossipContext gossip;
    private final FreezeCallers freezeCallers = new FreezeCallers();
    private final Runnable turns = this::turn;
    private final Runnable promptTurns = this::promptTurn;
    private final Runnable answers = this::answer;
    private final Runnable freezeRequests = this::requestFreeze;
    private volatile Optional<AgreementStatus<?>> status = Optional.empty();
    private Optional<ValueDigest> reported = Optional.empty();
    private boolean mustRetract;
    private boolean hasUnsent;
    private boolean isReplyDue;
    private boolean isDropped;
    private boolean isSending;
    private int quietTurns;
    private int freezeGaps;
    private int promptTurnsTaken;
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

    FreezeCallers freezeCallers() {
        return freezeCallers;
    }

    /** Returns the status of the agreement at this member. May be called on any thread. */
    Optional<AgreementStatus<?>> status() {
        return status;
    }

    /**
     * Enters a new view or, if {@code isNew} is false, continues in the view of the state machine that this member's
     * current state machine has replaced.
     */
    void enter(boolean isNew, MemberId self) {
        exchange.enter(gossip.view());
        if (isNew) {
            log.enter();
            freezeGaps = 0;
            mustRetract = false;
            hasUnsent = !exchange.isEmpty();
        }
        reported = log.reported(self);
        publish();
        if (!isQuiescent(exchange.convergedValue())) {
            scheduleNextTurn();
        }
    }

    /** Marks the agreement as dropped, and fails the callers that wait for a freeze. */
    void drop() {
        isDropped = true;
        exchange.close();
        freezeCallers.fail(new Outcome.Rejected<>(
                AgreementError.NO_SUCH_AGREEMENT, "agreement '" + log.name() + "' was dropped during the freeze"));
    }

    /** Proposes a value on behalf of this member, and retracts this member's earlier report, if any. */
    void propose(Object value) {
        if (!exchange.propose(value)) {
            return;
        }
        hasUnsent = true;
        if (reported.isPresent()) {
            reported = Optional.empty();
            retract();
        }
        if (gaps == ASLEEP) {
            turn();
        } else {
            scheduleNextTurn();
        }
    }

    /** Checks again whether the value can move, for example after a move function was registered. */
    void reevaluate() {
        if (!isQuiescent(exchange.convergedValue())) {
            scheduleNextTurn();
        }
    }

    /**
     * Submits a freeze entry for the waiting callers, unless a freeze or an earlier freeze request is still in
     * progress. The callers' proposals must already have been passed to {@link #propose}.
     */
    void requestFreeze() {
        if (log.isFreezing() || !freezeCallers.startBatch()) {
            return;
        }
        if (!reported.equals(exchange.convergedValue().map(HeldValue::digest))) {
            reported = Optional.empty();
        }
        gossip.order(RequestCodec.freeze(log.id(), reported), outcome -> {
            if (outcome instanceof Outcome.NotExecuted<?> refusal && refusal.reason() == Outcome.Reason.BUSY) {
                freezeCallers.postpone();
                gossip.call(freezeRequests, 1);
            } else {
                freezeCallers.submitted(ResponseCodec.index(outcome));
                requestFreeze();
            }
        });
    }

    /** Called after the log entry that starts a freeze, unless that entry has also ended it. */
    void freezeBegan() {
        hasUnsent |= exchange.beginFreeze();
    }

    /**
     * Passes the outcome of a freeze to its callers. {@code index} is the index of the log entry that ended the freeze.
     */
    void freezeEnded(long index, Outcome<HeldValue> outcome) {
        freezeGaps = 0;
        promptTurnsTaken = 0;
        reported = reported.filter(digest -> !digest.equals(ValueDigest.NONE));
        freezeCallers.ended(index, outcome);
    }

    private void abortFreeze() {
        freezeGaps = 0;
        gossip.order(RequestCodec.abort(log.id(), log.freezeIndex()), outcome -> {
            if (!outcome.isDone()) {
                freezeCallers.fail(new Outcome.Unknown<>(
                        "the freeze of '" + log.name() + "' timed out, and could not be aborted: " + outcome));
            }
        });
    }

    /**
     * Handles a message from another member.
     *
     * @param asks true if the sender has not yet learned that all members hold the same value; a member whose value has
     *     converged then replies with that value
     */
    void receive(MemberId from, boolean asks, ByteReader in) {
        if (exchange.receive(from, asks, in)) {
            publish();
            scheduleNextTurn();
        } else if (asks
                && !isReplyDue
                && (exchange.isEmpty() || exchange.convergedValue().isPresent())) {
            isReplyDue = true;
            gossip.call(answers, 1);
        }
    }

    private void answer() {
        isReplyDue = false;
        if (gossip.isMember() && !isSending && !isDropped) {
            send(false);
        }
    }

    /** Updates the local status after a log entry has determined whether the agreement is settled. */
    void decided() {
        log.settled().ifPresent(settled -> exchange.settled(settled.held()));
        exchange.convergedValue().ifPresent(log::share);
        publish();
        if (gaps == ASLEEP && !isQuiescent(exchange.convergedValue())) {
            scheduleNextTurn();
        }
    }

    private void scheduleNextTurn() {
        quietTurns = 0;
        if (gaps != 1 && gossip.isMember()) {
            call(1);
        }
        schedulePromptTurn();
    }

    private void schedulePromptTurn() {
        if (log.isFreezing() && promptTurnsTaken < MAX_PROMPT_TURNS) {
            gossip.call(promptTurns, 0);
        }
    }

    private void call(int after) {
        gaps = after;
        gossip.call(turns, after);
    }

    /**
     * Runs one gossip turn when the timer expires: moves the value, and then sends a message or a report if one is due.
     */
    private void turn() {
        freezeGaps += log.isFreezing() ? gaps : 0;
        gaps = ASLEEP;
        if (!gossip.isMember() || isDropped) {
            return;
        }
        if (freezeGaps >= FREEZE_TIMEOUT_GAPS) {
            abortFreeze();
        }
        boolean isNew = hasUnsent && !isSending || exchange.move();
        quietTurns = isNew ? 0 : quietTurns + 1;
        Optional<HeldValue> rest = exchange.convergedValue();
        int timeoutTurns = rest.isPresent() ? CONVERGED_TIMEOUT_TURNS : TIMEOUT_TURNS;
        boolean isDone = isQuiescent(rest);
        if (isNew || !isDone && (rest.isEmpty() || quietTurns > timeoutTurns)) {
            send(!isDone);
        }
        if (!isNew) {
            report(rest);
        } else if (mustRetract) {
            retract();
        }
        publish();
        if (!isQuiescent(rest)) {
            int maxDoublings = log.isFreezing() ? MAX_FREEZE_DOUBLINGS : MAX_DOUBLINGS;
            call(1 << Math.min(maxDoublings, Math.max(0, quietTurns - timeoutTurns)));
        }
    }

    /** Sends or reports what is new. Unlike {@link #turn}, it repeats nothing and does not count as elapsed time. */
    private void promptTurn() {
        if (!log.isFreezing() || !gossip.isMember() || isDropped || isSending) {
            return;
        }
        promptTurnsTaken++;
        if (hasUnsent || !exchange.awaitsOthers() && exchange.move() || exchange.hasGrown()) {
            send(true);
        }
        report(exchange.convergedValue());
        publish();
    }

    private void send(boolean asks) {
        hasUnsent = isSending;
        if (isSending) {
            return;
        }
        isSending = true;
        ByteWriter out = new ByteWriter().putLong(log.id()).putByte(asks ? 1 : 0);
        exchange.writeMessage(out);
        gossip.broadcast(out.buffer(), outcome -> {
            isSending = false;
            hasUnsent |= outcome instanceof Outcome.NotExecuted;
            if (hasUnsent) {
                scheduleNextTurn();
            } else {
                schedulePromptTurn();
            }
        });
    }

    private void report(Optional<HeldValue> rest) {
        Optional<ValueDigest> digest =
                log.isFreezing() && exchange.isEmpty() ? Optional.of(ValueDigest.NONE) : rest.map(HeldValue::digest);
        if (digest.isPresent() && !digest.equals(reported)) {
            reported = digest;
            mustRetract = false;
            order(RequestCodec.report(
                    log.id(),
                    gossip.view().index(),
                    digest.get(),
                    gossip.reportsFullValue() ? rest : Optional.empty()));
        } else if (mustRetract) {
            retract();
        }
    }

    private void retract() {
        mustRetract = false;
        order(RequestCodec.retract(log.id()));
    }

    /**
     * Submits an entry. If it is rejected, a later turn submits a report or a retraction, depending on the state at
     * that time.
     */
    private void order(java.nio.ByteBuffer entry) {
        Consumer<Outcome<ByteBuffer>> then = outcome -> {
            if (outcome instanceof Outcome.NotExecuted) {
                reported = Optional.empty();
                mustRetract = true;
                scheduleNextTurn();
            }
        };
        gossip.order(entry, then);
    }

    /**
     * Returns true if there is nothing left to do: either the agreement is settled, or no member has proposed a value
     * or requested a freeze.
     */
    private boolean isQuiescent(Optional<HeldValue> rest) {
        return !hasUnsent && exchange.isEmpty() && !log.isFreezing() || isSettledAs(rest);
    }

    private boolean isSettledAs(Optional<HeldValue> rest) {
        Optional<SettledValue> settled = log.settled();
        return settled.isPresent()
                && rest.isPresent()
                && settled.get().held().digest().equals(rest.get().digest());
    }

    private void publish() {
        exchange.account();
        Optional<AgreementStatus<?>> shown = log.settled().map(settled -> status(settled));
        Optional<AgreementStatus<?>> here = exchange.status();
        boolean same = here.isEmpty()
                || shown.isPresent() && shown.get().version() == here.get().version();
        status = same ? shown : here;
    }

    /** Converts a settled value to the agreement status that the public API returns. */
    AgreementStatus<?> status(SettledValue settled) {
        HeldValue held = settled.held();
        return new AgreementStatus<>(
                held.value(log.kind()),
                held.spread(),
                held.contributors(),
                held.digest().first(),
                Optional.of(settled.receipt()));
    }
}
