package org.consort.host.durable.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Locale;
import org.junit.jupiter.api.Test;

class LogFileNameTest {

    @Test
    void names_have_ascii_digits_in_a_locale_with_other_digits() {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
        try {
            assertEquals("000001-000002-000003.log", new LogFileName(1, 2, 3).text());
            assertEquals("000001-000002.snapshot", new LogFileName(1, 2, 0).text());
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
    }
}
