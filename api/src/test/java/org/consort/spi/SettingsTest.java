package org.consort.spi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.View;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {

    private static final List<String> KNOWN = List.of("window.bytes", "heartbeat.ms", "policy");

    @Test
    void known_setting_names_are_accepted() {
        Settings settings = settings("policy", "static");

        assertSame(settings, settings.allow(KNOWN));
    }

    @Test
    void unknown_setting_is_rejected_with_the_closest_known_name() {
        assertRefused(
                () -> settings("hartbeat.ms", "1").allow(KNOWN), "group orders", "'hartbeat.ms'", "'heartbeat.ms'");
    }

    /**
     * Some editors write a byte order mark at the start of a file. It is then read as part of the first setting's name.
     */
    @Test
    void error_for_a_name_with_a_byte_order_mark_mentions_the_mark() {
        assertRefused(() -> settings("\u00ef\u00bb\u00bfpolicy", "static").allow(KNOWN), "byte order mark");
    }

    @Test
    void one_error_lists_all_unknown_settings() {
        Settings settings = new Settings("group orders", Map.of("polcy", "1", "windw.bytes", "2"));

        assertRefused(() -> settings.allow(KNOWN), "'polcy'", "'policy'", "'windw.bytes'", "'window.bytes'");
    }

    @Test
    void every_setting_is_rejected_if_no_settings_are_allowed() {
        assertRefused(() -> settings("a", "b").allow(List.of()), "'a'", "'none'");
    }

    @Test
    void numbers_within_the_range_are_parsed_and_a_missing_number_gets_the_default() {
        assertEquals(5, settings("n", "5").number("n", 1, 0, 9));
        assertEquals(0, settings("n", " 0 ").number("n", 1, 0, 9));
        assertEquals(9, settings("n", "9").number("n", 1, 0, 9));
        assertEquals(1, settings("other", "5").number("n", 1, 0, 9));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "10", "", "five", "5.0", "99999999999999999999"})
    void invalid_or_out_of_range_numbers_are_rejected_with_the_allowed_range(String value) {
        assertRefused(() -> settings("n", value).number("n", 1, 0, 9), "'n'", "'" + value + "'", "from 0 to 9");
    }

    @Test
    void flag_setting_accepts_only_true_or_false_and_uses_the_default_if_missing() {
        assertTrue(settings("f", "true").flag("f", false));
        assertEquals(false, settings("f", " false ").flag("f", true));
        assertTrue(settings("other", "x").flag("f", true));
        assertRefused(() -> settings("f", "yes").flag("f", true), "'f'", "'yes'", "true or false");
    }

    @Test
    void enum_setting_accepts_only_names_with_dashes_and_uses_the_default_if_missing() {
        assertEquals(View.Policy.LAST_SURVIVOR, settings("p", "last-survivor").choice("p", View.Policy.MAJORITY));
        assertEquals(View.Policy.MAJORITY, settings("other", "x").choice("p", View.Policy.MAJORITY));
        assertRefused(
                () -> settings("p", "most").choice("p", View.Policy.MAJORITY),
                "'most'",
                "majority, last-survivor, static");
    }

    @Test
    void letter_case_does_not_matter_in_flags_and_enum_settings() {
        assertTrue(settings("f", "TRUE").flag("f", false));
        assertEquals(View.Policy.LAST_SURVIVOR, settings("p", "Last-Survivor").choice("p", View.Policy.MAJORITY));
    }

    @Test
    void a_name_in_upper_case_is_rejected_with_its_lower_case_form() {
        assertRefused(() -> settings("HEARTBEAT.MS", "1").allow(KNOWN), "closest match: 'heartbeat.ms'");
    }

    @ParameterizedTest
    @CsvSource({
        "a.ms, 1500, 1500",
        "a.ms, 1.5s, 1500",
        "a.ms, 2 M, 120000",
        "a.bytes, 64KiB, 65536",
        "bytes, 1 mib, 1048576",
        "a.mb, 2GiB, 2048"
    })
    void durations_and_sizes_are_converted_to_the_unit_of_the_name(String name, String value, long expected) {
        assertEquals(expected, settings(name, value).number(name, 0, 0, 1 << 20));
    }

    @ParameterizedTest
    @CsvSource({
        "a.ms, 1KiB, 30s",
        "a.ms, 0.5ms, 30s",
        "a.ms, 1d, 1048576",
        "a.bytes, 1MB, 512MiB",
        "a.bytes, 99999999999TiB, 512MiB",
        "a.mb, 1KiB, 512MiB",
        "items, 1s, whole number"
    })
    void a_quantity_of_another_kind_or_out_of_range_is_rejected(String name, String value, String advice) {
        assertRefused(() -> settings(name, value).number(name, 0, 0, 1 << 20), "'" + value + "'", advice);
    }

    @Test
    void under_selects_the_settings_with_a_prefix_and_strips_the_prefix() {
        Settings all = new Settings("group orders", Map.of("ring.window", "3", "ringer", "1", "heartbeat.ms", "2"));

        Settings ring = all.under("ring");

        assertEquals(Map.of("window", "3"), ring.values());
        assertRefused(() -> ring.number("window", 1, 0, 2), "group orders, ring");
    }

    @Test
    void later_changes_to_the_source_map_do_not_affect_the_settings() {
        Map<String, String> source = new HashMap<>(Map.of("a", "1"));
        Settings settings = new Settings("x", source);

        source.put("a", "2");

        assertEquals("1", settings.text("a", "0"));
        assertEquals("0", settings.text("b", "0"));
    }

    private static Settings settings(String name, String value) {
        return new Settings("group orders", Map.of(name, value));
    }

    private static void assertRefused(Executable call, String... words) {
        String message = String.valueOf(
                assertThrows(IllegalArgumentException.class, call).getMessage());
        for (String word : words) {
            assertTrue(message.contains(word), () -> "'" + word + "' is missing in: " + message);
        }
    }
}
