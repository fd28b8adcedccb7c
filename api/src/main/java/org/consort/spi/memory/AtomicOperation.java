package org.consort.spi.memory;

/**
 * An operation that reads and writes a number atomically, within one log entry.
 *
 * @param kind the operation
 * @param region the region's {@link RegionView#id}
 * @param offset the offset of the number, a multiple of its width
 * @param type the type of the number
 * @param expected the bits of the expected value for {@link Kind#EXCHANGE_IF}; otherwise 0
 * @param operand the bits of the operand
 */
public record AtomicOperation(Kind kind, long region, long offset, PrimitiveType type, long expected, long operand) {

    /** The operation to apply to the current value. */
    public enum Kind {
        /** Replaces the number with the operand. */
        EXCHANGE,
        /** Replaces the number with the operand if the number equals the expected value, bit for bit. */
        EXCHANGE_IF,
        /** Adds the operand. */
        ADD,
        /** Bitwise or. */
        OR,
        /** Bitwise and. */
        AND,
        /** Bitwise exclusive or. */
        XOR
    }

    /** Checks that the type supports the operation. */
    public AtomicOperation {
        boolean isBitwise = kind == Kind.OR || kind == Kind.AND || kind == Kind.XOR;
        if (isBitwise && !type.isIntegral()) {
            throw new IllegalArgumentException(kind + " is not supported for a " + type + ": use an integer type");
        }
    }

    /** Returns the bits of the number after the operation, given its bits before. */
    public long apply(long bits) {
        long next = switch (kind) {
            case EXCHANGE -> operand;
            case EXCHANGE_IF -> bits == (expected & type.mask()) ? operand : bits;
            case ADD -> type.sum(bits, operand);
            case OR -> bits | operand;
            case AND -> bits & operand;
            case XOR -> bits ^ operand;
        };
        return next & type.mask();
    }
}
