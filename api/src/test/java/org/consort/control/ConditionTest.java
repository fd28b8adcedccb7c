package org.consort.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Random;
import org.consort.Member;
import org.consort.MemberId;
import org.junit.jupiter.api.Test;

class ConditionTest {

    private final Member member =
            new Member(0, new MemberId("node-1", 1), Map.of(), Map.of("role", "worker", "zone", "eu west"));

    @Test
    void operator_not_binds_tighter_than_and_which_binds_tighter_than_or() {
        assertTrue(holds("role=worker or role=spare and zone=us"));
        assertFalse(holds("(role=worker or role=spare) and zone=us"));
        assertTrue(holds("not zone=us and role=worker"));
        assertFalse(holds("not (zone=us or role=worker)"));
    }

    @Test
    void condition_can_test_the_presence_or_value_of_a_property_or_the_member_name() {
        assertTrue(holds("role"));
        assertFalse(holds("rack"));
        assertFalse(holds("rack=''"));
        assertTrue(holds("zone='eu west'"));
        assertTrue(holds("name=node-1"));
        assertFalse(holds("name=node-2"));
    }

    @Test
    void to_string_of_a_condition_parses_back_to_an_equal_condition() {
        for (String text : new String[] {"a", "not not a=b", "a and (b or 'it''s'='or') and not (c or d=1)"}) {
            Condition condition = Condition.parse(text);
            assertEquals(condition, Condition.parse(condition.toString()));
        }
    }

    @Test
    void parse_error_reports_the_position_and_the_expected_tokens() {
        String why = assertThrows(IllegalArgumentException.class, () -> Condition.parse("role=worker zone=eu"))
                .toString();
        assertTrue(why.contains("expected 'and', 'or' or the end at character 13"), why);
    }

    @Test
    void random_text_either_parses_and_round_trips_or_is_rejected() {
        Random random = new Random(5);
        String[] parts = {"(", ")", "not ", "and ", "or ", "a", "=", "'", " "};
        for (int i = 0; i < 5000; i++) {
            StringBuilder text = new StringBuilder();
            for (int n = random.nextInt(60); n > 0; n--) {
                text.append(parts[random.nextInt(parts.length)]);
            }
            try {
                Condition condition = Condition.parse(text.toString());
                assertEquals(condition, Condition.parse(condition.toString()));
            } catch (IllegalArgumentException expected) {
                assertTrue(expected.toString().contains("condition"));
            }
        }
        assertThrows(IllegalArgumentException.class, () -> Condition.parse("(".repeat(1000)));
        assertThrows(IllegalArgumentException.class, () -> Condition.parse("a".repeat(2000)));
    }

    private boolean holds(String text) {
        return Condition.parse(text).matches(member);
    }
}
