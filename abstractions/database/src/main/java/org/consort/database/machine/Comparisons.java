package org.consort.database.machine;

import java.util.Arrays;
import java.util.Optional;
import org.consort.database.Comparison.Field;
import org.consort.database.Comparison.Operator;
import org.consort.database.Transaction;
import org.consort.models.Names;
import org.consort.spi.ByteReader;

/**
 * Evaluates the conditions of a transaction's branch against the stored rows, that is, against the state before the
 * transaction.
 */
final class Comparisons {

    private static final Field[] FIELDS = Field.values();
    private static final Operator[] OPERATORS = Operator.values();

    private Comparisons() {}

    /** Reads a list of comparisons, and returns whether all of them hold. */
    static boolean allHold(ByteReader in, RowStore store, RowBudget budget) {
        boolean holds = true;
        for (int left = in.getInt(0, Transaction.MAX_STEPS); left > 0; left--) {
            budget.step();
            holds &= holds(in, store.directory().find(Names.readBytes(in)), budget);
        }
        return holds;
    }

    private static boolean holds(ByteReader in, Table table, RowBudget budget) {
        byte[] from = Fields.key(in, 0);
        Optional<byte[]> to = Fields.rangeEnd(in, from);
        Field field = in.getEnum(FIELDS);
        Operator operator = in.getEnum(OPERATORS);
        long number = in.getLong();
        byte[] value = in.getBytes(Limits.VALUE_BYTES);
        boolean isEmpty = true;
        for (RowVersion row : table.rows().rowsAt(RowTree.NOW, from, to)) {
            budget.visit(1);
            isEmpty = false;
            if (!accepts(operator, compare(row, field, number, value))) {
                budget.passHistory(table.rows().versions(from, Optional.of(row.versions.key)), RowTree.NOW);
                return false;
            }
        }
        budget.passHistory(table.rows().versions(from, to), RowTree.NOW);
        return !isEmpty || field != Field.VALUE && accepts(operator, Long.compare(0, number));
    }

    private static int compare(RowVersion row, Field field, long number, byte[] value) {
        return switch (field) {
            case REVISION -> Long.compare(row.revision, number);
            case CREATE_REVISION -> Long.compare(row.created, number);
            case VERSION -> Long.compare(row.number, number);
            case LEASE -> Long.compare(row.lease(), number);
            case VALUE -> Arrays.compareUnsigned(row.value, value);
        };
    }

    private static boolean accepts(Operator operator, int order) {
        return switch (operator) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case LESS -> order < 0;
            case GREATER -> order > 0;
        };
    }
}
