package org.consort.spi.memory;

/**
 * An operation that reads and writes a number in one step of the log.
 *
 * @param kind what it does
 * @param region its {@link RegionView#id}
 * @param offset of the number, a multiple of its width
 * @param type of the number
 * @param expected the expected value, for {@link Kind#EXCHANGE_IF}; else 0
 * @param operand what is set, added, or combined
 */
public record AtomicOperation(Kind kind, long region, long offset, PrimitiveType type, long expected, long operand) {

    /** What it does with the current number. */
    public enum Kind {
        /** Sets the operand. */
        EXCHANGE,
        /** Sets the operand if the current number is the expected one, bit for bit. */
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
            throw new IllegalArgumentException(kind + " of a " + type + ": use a whole number");
        }
    }

    /** The number after the operation. */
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
