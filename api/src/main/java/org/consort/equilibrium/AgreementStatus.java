package org.consort.equilibrium;

import java.util.Optional;
import org.consort.Receipt;

/**
 * The status of an agreement, as one member sees it.
 *
 * @param value for a {@link MaxMap}, the value that all members have; for numbers, the middle of the members' known
 *     values, or the mean of their proposals
 * @param spread how far apart the members are: for numbers, the difference between the greatest and the smallest value;
 *     for a {@link MaxMap}, the number of names for which this member has received more than {@code value} shows
 * @param contributors how many members' proposals the value contains: for numbers, only members of the current view;
 *     for a {@link MaxMap}, all nodes that have ever proposed
 * @param version identifies the value and everything that it is computed from: members that see the same version see
 *     the same value
 * @param settled the position of the log at which all members of the view held this value; empty while it is not
 *     settled
 */
public record AgreementStatus<T>(T value, double spread, int contributors, long version, Optional<Receipt> settled) {

    /**
     * Whether the log has recorded that all members of the view hold this value. This can change with the next
     * proposal; only a frozen value is final.
     */
    public boolean isSettled() {
        return settled.isPresent();
    }
}
