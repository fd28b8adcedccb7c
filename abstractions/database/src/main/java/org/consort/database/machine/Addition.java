package org.consort.database.machine;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalLong;
import org.consort.models.DeclinedException;
import org.jspecify.annotations.Nullable;

/**
 * The ways in which the step {@code add} reads and writes a number. Rows have no type, and a binary number has eight
 * bytes, as some texts do. So eight bytes of printable UTF-8 count as text, unless an addition has produced them and
 * marked them as a {@linkplain RowVersion#NUMBER number}.
 */
enum Addition {
    /** Any eight bytes are a number. */
    UNCHECKED,
    /** Text is refused. */
    BINARY,
    /** Text is accepted if it is a decimal number, and stays text. */
    BINARY_OR_DECIMAL;

    private static final int MAX_DECIMAL_BYTES = Long.toString(Long.MIN_VALUE).length();

    /** The new value of a row, and the kind of its version. */
    record Sum(byte kind, byte[] value) {}

    /**
     * Adds to the number in a row, which counts as 0 if it is missing.
     *
     * @throws DeclinedException if the row is not a number, or the sum overflows or is less than {@code least}
     */
    Sum add(Table table, byte[] key, @Nullable RowVersion row, long delta, long least) {
        // The distributed objects store only binary numbers, and a counter can be set to any of them.
        Addition rule = table.isReserved ? UNCHECKED : this;
        OptionalLong decimal = row == null ? OptionalLong.empty() : rule.decimal(row);
        long number = row == null ? 0 : decimal.orElseGet(() -> rule.binary(table, key, row));
        long sum = number + delta;
        if (((number ^ sum) & (delta ^ sum)) < 0 || sum < least) {
            throw TransactionExecutor.conflict(
                    table, key, number + " plus " + delta + " would be less than " + least + ", or would overflow");
        }
        if (decimal.isPresent()) {
            return new Sum(RowVersion.PUT, Long.toString(sum).getBytes(StandardCharsets.US_ASCII));
        }
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(0, sum).array();
        return new Sum(rule != UNCHECKED && looksLikeText(value) ? RowVersion.NUMBER : RowVersion.PUT, value);
    }

    private long binary(Table table, byte[] key, RowVersion row) {
        if (row.value.length == Long.BYTES
                && (this == UNCHECKED || row.kind == RowVersion.NUMBER || !looksLikeText(row.value))) {
            return ByteBuffer.wrap(row.value).getLong();
        }
        String found = row.value.length == Long.BYTES ? "is text" : "has " + row.value.length + " bytes";
        String wanted = this == BINARY_OR_DECIMAL
                ? "write a decimal number without spaces or leading zeros"
                : "write eight bytes, big-endian, or start from a missing row";
        throw TransactionExecutor.conflict(table, key, "its value " + found + ", so it is not a number: " + wanted);
    }

    /** Accepts only what {@link Long#toString} writes, because the sum would lose any other formatting. */
    private OptionalLong decimal(RowVersion row) {
        if (this != BINARY_OR_DECIMAL || row.kind == RowVersion.NUMBER || row.value.length > MAX_DECIMAL_BYTES) {
            return OptionalLong.empty();
        }
        String text = new String(row.value, StandardCharsets.US_ASCII);
        try {
            long number = Long.parseLong(text);
            return Long.toString(number).equals(text) ? OptionalLong.of(number) : OptionalLong.empty();
        } catch (NumberFormatException notDecimal) {
            return OptionalLong.empty();
        }
    }

    /** Returns true for valid UTF-8 whose only ASCII control characters are tabs and line breaks. */
    private static boolean looksLikeText(byte[] value) {
        for (byte each : value) {
            if (each >= 0 && each < ' ' && each != '\t' && each != '\n' && each != '\r' || each == 0x7f || each == -1) {
                return false;
            }
        }
        return Arrays.equals(value, new String(value, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
    }
}
