package org.consort.control;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.consort.MemberId;
import org.consort.Provisional;
import org.consort.Receipt;
import org.jspecify.annotations.Nullable;

/** The information about a change that is passed to its handler. */
public final class ChangeExecution {

    private final String type;
    private final ByteBuffer argument;
    private final Receipt receipt;
    private final MemberId origin;

    /** Creates an instance with a read-only view of the argument. The bytes are not copied. */
    @Provisional
    public ChangeExecution(String type, ByteBuffer argument, Receipt receipt, MemberId origin) {
        Objects.requireNonNull(receipt);
        this.type = type;
        this.argument = argument.asReadOnlyBuffer();
        this.receipt = receipt;
        this.origin = origin;
    }

    /** The change type. */
    public String type() {
        return type;
    }

    /** Returns the submitter's argument. Each call returns a new read-only view of the buffer. */
    public ByteBuffer argument() {
        return argument.duplicate();
    }

    /**
     * Returns the position of the change in the log. The position is unique, so a handler can use it as the key for the
     * state that it has prepared for this change.
     */
    public Receipt receipt() {
        return receipt;
    }

    /** The member that submitted the change. */
    public MemberId origin() {
        return origin;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ChangeExecution that
                && type.equals(that.type)
                && argument.equals(that.argument)
                && receipt.equals(that.receipt)
                && origin.equals(that.origin);
    }

    @Override
    public int hashCode() {
        return Objects.hash(type, argument, receipt, origin);
    }

    @Override
    public String toString() {
        return "ChangeExecution[type=%s, argument=%s, receipt=%s, origin=%s]"
                .formatted(type, argument, receipt, origin);
    }
}
