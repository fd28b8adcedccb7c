package org.consort.equilibrium.machine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.consort.Group.Condition;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.MoveFunction;
import org.consort.models.DeclinedException;
import org.consort.spi.model.StateMachineContext;

/**
 * Decides how a member's number moves, depending on the kind of the agreement. All methods except {@link #check} and
 * {@link #failureReason} run on the group's thread.
 */
final class MovementRule {

    private final AgreementKind<?> kind;
    private final Supplier<Optional<MoveFunction>> moveFunction;
    private final StateMachineContext context;
    private final String agreement;
    private volatile String failureReason = "";

    /** The move function whose failure is currently reported as a condition, if any. */
    private Optional<MoveFunction> failing = Optional.empty();

    /**
     * Creates the rule for one agreement.
     *
     * @param moveFunction supplies the function that moves the value, or empty while that function is not registered at
     *     this node
     */
    MovementRule(
            StateMachineContext context,
            String agreement,
            AgreementKind<?> kind,
            Supplier<Optional<MoveFunction>> moveFunction) {
        this.context = context;
        this.agreement = agreement;
        this.kind = kind;
        this.moveFunction = moveFunction;
    }

    /**
     * Returns the midpoint between the smallest and the greatest value. If two members have both received the value of
     * a third member, this move halves the distance between them.
     */
    static double midpoint(double own, double[] others) {
        DoubleSummaryStatistics hull = hull(own, others);
        return NumberTable.middle(hull.getMin(), hull.getMax());
    }

    /**
     * Returns this member's report after it has proposed a number. The report is unchanged if the number is within ε of
     * the value that the member has already reported.
     */
    NumberReport propose(NumberReport own, double x, Collection<NumberReport> others) {
        double told = kind instanceof Average ? own.input() : own.value();
        if (own.proposed() && Math.abs(x - told) <= kind.epsilon()) {
            return own;
        }
        if (kind instanceof Average) {
            return average(own.propose(x), others);
        }
        boolean isThere = own.holds() && Math.abs(x - told) <= kind.epsilon();
        return isThere ? own.propose(x) : own.propose(x).hold(x);
    }

    /**
     * Returns this member's report with the last settled value, for use when all members that held a value have left.
     * An average is not restored in this way, because the proposals that it was computed from are gone too.
     */
    NumberReport remember(NumberReport own, double value) {
        return kind instanceof Average || moveFunction.get().isEmpty() ? own : own.hold(value);
    }

    /** Returns this member's report with the mean of all proposals, including its own. */
    NumberReport average(NumberReport own, Collection<NumberReport> others) {
        List<NumberReport> all = new ArrayList<>(others);
        all.add(own);
        NumberTable table = new NumberTable(all);
        return table.contributors() == 0 ? own.holdNothing() : own.hold(table.mean());
    }

    /**
     * Returns this member's report after moving its value towards the values that it has received from other members.
     */
    NumberReport approach(NumberReport own, double[] held) {
        Optional<MoveFunction> moves = moveFunction.get();
        if (!failing.equals(moves)) {
            clearCondition();
        }
        if (moves.isEmpty()) {
            failureReason = "move function '" + ((CustomKind) kind).function()
                    + "' is not registered on this node, so the node only follows the others: register it here too";
            return own.holdNothing();
        }
        if (held.length == 0) {
            return own;
        }
        double from = own.holds() ? own.value() : held[0];
        DoubleSummaryStatistics hull = hull(from, held);
        boolean isNear = hull.getMax() - hull.getMin() <= kind.epsilon();
        return own.hold(isNear ? from : move(moves.get(), from, held));
    }

    private static DoubleSummaryStatistics hull(double own, double[] others) {
        DoubleSummaryStatistics hull = Arrays.stream(others).summaryStatistics();
        hull.accept(own);
        return hull;
    }

    private double move(MoveFunction moves, double from, double[] held) {
        DoubleSummaryStatistics hull = hull(from, held);
        try {
            double to = moves.move(from, held.clone());
            if (to >= hull.getMin() && to <= hull.getMax()) {
                failureReason = "";
                clearCondition();
                return to;
            }
            failureReason = "a move function moved from " + from + " to " + to + ", which is not between "
                    + hull.getMin() + " and " + hull.getMax() + ": it must stay between the values of the members";
            context.raise(agreement, condition());
        } catch (Throwable e) {
            failureReason = "a move function failed: " + e;
            context.raise(agreement, condition(), e);
        }
        failing = Optional.of(moves);
        return from;
    }

    private Condition condition() {
        return new Condition(
                Condition.Kind.MODEL_DEGRADED,
                "agreement '" + agreement + "' may not converge, because " + failureReason
                        + ". Register a working function");
    }

    private void clearCondition() {
        if (failing.isPresent()) {
            failing = Optional.empty();
            context.clear(agreement);
        }
    }

    String failureReason() {
        return failureReason;
    }

    /**
     * Checks whether this member can propose.
     *
     * @throws DeclinedException if the move function is not registered at this node
     */
    void check() {
        if (moveFunction.get().isEmpty()) {
            throw new DeclinedException(
                    AgreementError.NO_SUCH_FUNCTION,
                    "move function '" + ((CustomKind) kind).function()
                            + "' is not registered on this node: register it first");
        }
    }
}
