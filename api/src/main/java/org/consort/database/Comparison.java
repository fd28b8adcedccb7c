package org.consort.database;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;

/**
 * A condition of a {@linkplain Transaction.Builder#branch branch}. It holds if it holds for every row of a range. If
 * the range has no row, the numeric fields count as 0, and a comparison of the value does not hold. These are the rules
 * of etcd. Immutable.
 *
 * <pre>{@code
 * Comparison isAbsent = Comparison.of("seats", key).version(Operator.EQUAL, 0);
 * }</pre>
 *
 * @param table the table's name
 * @param range the rows to compare
 * @param field the left operand
 * @param operator the relation between the operands
 * @param number the right operand, unless the field is {@link Field#VALUE}
 * @param value the right operand if the field is {@link Field#VALUE}; read-only
 */
public record Comparison(String table, KeyRange range, Field field, Operator operator, long number, ByteBuffer value) {

    /** A field of a {@link Row}. */
    public enum Field {
        /** {@link Row#revision}. */
        REVISION,
        /** {@link Row#createRevision}. */
        CREATE_REVISION,
        /** {@link Row#version}. */
        VERSION,
        /** {@link Row#lease}. */
        LEASE,
        /** {@link Row#value}. Values are compared like keys: lexicographically by their unsigned bytes. */
        VALUE
    }

    /** How the field relates to the operand. */
    public enum Operator {
        /** The field equals the operand. */
        EQUAL,
        /** The field differs from the operand. */
        NOT_EQUAL,
        /** The field is less than the operand. */
        LESS,
        /** The field is greater than the operand. */
        GREATER
    }

    /**
     * Copies the value.
     *
     * @throws IllegalArgumentException if the value is larger than {@link Transaction#MAX_VALUE_BYTES}
     */
    public Comparison {
        requireNonNull(table, "table");
        requireNonNull(range, "range");
        requireNonNull(field, "field");
        requireNonNull(operator, "operator");
        value = Transaction.copy(value);
    }

    /** Returns the value to compare with. Each call returns a new view of the buffer. */
    @Override
    public ByteBuffer value() {
        return value.duplicate();
    }

    /** Returns a builder for a comparison that tests one row. */
    public static Builder of(String table, Key key) {
        return of(table, KeyRange.only(key));
    }

    /** Returns a builder for a comparison that tests all rows of a key range. */
    public static Builder of(String table, KeyRange range) {
        return new Builder(table, range);
    }

    /** Selects the field to compare. Immutable. */
    public static final class Builder {

        private final String table;
        private final KeyRange range;

        private Builder(String table, KeyRange range) {
            this.table = table;
            this.range = range;
        }

        /** Returns a comparison of the revision of the row's last write with the given revision. */
        public Comparison revision(Operator operator, long revision) {
            return number(Field.REVISION, operator, revision);
        }

        /** Returns a comparison of the revision at which the row was created with the given revision. */
        public Comparison createRevision(Operator operator, long revision) {
            return number(Field.CREATE_REVISION, operator, revision);
        }

        /** Compares the number of writes since the row was created. */
        public Comparison version(Operator operator, long version) {
            return number(Field.VERSION, operator, version);
        }

        /** Returns a comparison of the ID of the row's lease with the given ID. */
        public Comparison lease(Operator operator, long lease) {
            return number(Field.LEASE, operator, lease);
        }

        /** Returns a comparison of the row's value with the given value. */
        public Comparison value(Operator operator, byte[] value) {
            return new Comparison(table, range, Field.VALUE, operator, 0, ByteBuffer.wrap(value));
        }

        private Comparison number(Field field, Operator operator, long number) {
            return new Comparison(table, range, field, operator, number, ByteBuffer.allocate(0));
        }
    }
}
