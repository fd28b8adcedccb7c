package org.consort.equilibrium;

import java.util.Objects;
import java.util.Optional;
import org.consort.Provisional;
import org.consort.Receipt;
import org.jspecify.annotations.Nullable;

/** The status of an agreement, as one member sees it. */
public final class AgreementStatus<T> {

    private final T value;
    private final double spread;
    private final int contributors;
    private final long version;
    private final Optional<Receipt> settled;

    /** Creates an instance with these values. */
    @Provisional
    public AgreementStatus(T value, double spread, int contributors, long version, Optional<Receipt> settled) {
        this.value = value;
        this.spread = spread;
        this.contributors = contributors;
        this.version = version;
        this.settled = settled;
    }

    /**
     * Returns the current value. For a {@link MaxMap}, this is the map that all members have. For numbers, it is the
     * midpoint of the members' known values, or the mean of their proposals.
     */
    public T value() {
        return value;
    }

    /**
     * Returns how far apart the members' values are. For numbers, this is the difference between the greatest and the
     * smallest value. For a {@link MaxMap}, it is the number of names for which this member has received an update that
     * {@code value} does not include yet.
     */
    public double spread() {
        return spread;
    }

    /**
     * Returns the number of members whose proposals are included in the value. For numbers, only members of the current
     * view are counted. For a {@link MaxMap}, all nodes that have ever proposed are counted.
     */
    public int contributors() {
        return contributors;
    }

    /**
     * Identifies the value and everything that it is computed from: members that see the same version see the same
     * value.
     */
    public long version() {
        return version;
    }

    /** The position of the log at which all members of the view held this value; empty while it is not settled. */
    public Optional<Receipt> settled() {
        return settled;
    }

    /**
     * Returns true if the log has recorded that all members of the view hold this value. This can change with the next
     * proposal; only a frozen value is final.
     */
    public boolean isSettled() {
        return settled.isPresent();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AgreementStatus<?> that
                && value.equals(that.value)
                && Double.compare(spread, that.spread) == 0
                && contributors == that.contributors
                && version == that.version
                && settled.equals(that.settled);
    }

    @Override
    public int hashCode() {
        return Objects.hash(value, spread, contributors, version, settled);
    }

    @Override
    public String toString() {
        return "AgreementStatus[value=%s, spread=%s, contributors=%s, version=%s, settled=%s]"
                .formatted(value, spread, contributors, version, settled);
    }
}
