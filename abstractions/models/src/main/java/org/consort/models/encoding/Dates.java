package org.consort.models.encoding;

import java.time.Instant;
import java.util.Date;

/** The text of a {@link Date}, which is that of its {@link Instant}. */
@SuppressWarnings("JavaUtilDate") // Applications' JavaBeans have this type.
final class Dates {

    private Dates() {}

    static String format(Date date) {
        // Date.toInstant would throw for a java.sql.Date.
        Instant instant = Instant.ofEpochMilli(date.getTime());
        // Persistence frameworks put a Timestamp where a Date is declared. Only its nanoseconds would be lost.
        if (!(date.getClass().getName().equals("java.sql.Timestamp")
                && date.toInstant().equals(instant))) {
            Bean.requireNoMoreState(date, Date.class);
        }
        return instant.toString();
    }

    static Date parse(String text) {
        Instant instant = Instant.parse(text);
        if (instant.getNano() % 1_000_000 != 0) {
            throw new IllegalArgumentException("a Date has no fractions of a millisecond");
        }
        return Date.from(instant);
    }
}
