package org.consort.host.base.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.consort.host.base.security.SecurityLevel.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecurityLevelTest {

    @ParameterizedTest
    @ValueSource(strings = {"none", "authenticated", "encrypted", "authenticated:k1", "encrypted:a.b-c_1"})
    void a_level_is_read_as_it_is_written(String text) {
        assertEquals(text, SecurityLevel.parse(text).toString());
        assertEquals(text, SecurityLevel.security(SecurityLevel.path("tcp", text)));
        assertEquals("tcp", SecurityLevel.transport(SecurityLevel.path("tcp", text)));
        assertEquals(SecurityLevel.parse(text), SecurityLevel.of(SecurityLevel.path("tcp", text)));
    }

    @Test
    void the_parts_of_a_level() {
        assertEquals(new SecurityLevel(Kind.ENCRYPTED, "k1"), SecurityLevel.parse("encrypted:k1"));
        assertEquals(new SecurityLevel(Kind.AUTHENTICATED, ""), SecurityLevel.parse("authenticated"));
        assertEquals(SecurityLevel.NONE, SecurityLevel.parse("none"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "non", "Encrypted", "ENCRYPTED", "none:k1", "encrypted+k1", "+", ":", ":k1"})
    void what_is_no_level_is_refused_with_the_nearest(String text) {
        String why = assertThrows(IllegalArgumentException.class, () -> SecurityLevel.parse(text))
                .getMessage();
        assertTrue(why.contains("closest match"), why);
    }

    @Test
    void the_path_without_protection_is_the_transport_itself() {
        assertEquals("tcp", SecurityLevel.path("tcp", "none"));
        assertEquals("tcp", SecurityLevel.path("tcp", ""));
        assertEquals("none", SecurityLevel.security("tcp"));
        assertEquals(SecurityLevel.NONE, SecurityLevel.of("tcp"));
        assertEquals("tcp+encrypted:k1", SecurityLevel.path("tcp", "encrypted:k1"));
    }

    @Test
    void who_looks_for_an_open_group_is_not_told_of_a_protected_one() {
        SecurityLevel protectedOne = SecurityLevel.parse("authenticated:k1");
        assertFalse(SecurityLevel.NONE.mayReveal(protectedOne));
        assertTrue(SecurityLevel.NONE.mayReveal(SecurityLevel.NONE));
        assertTrue(protectedOne.mayReveal(SecurityLevel.NONE));
        assertTrue(protectedOne.mayReveal(SecurityLevel.parse("encrypted:k2")));
    }

    @Test
    void a_member_cannot_disguise_level_none_in_the_name_of_a_path() {
        assertTrue(SecurityLevel.validationError("tcp+ none").isPresent());
        assertTrue(SecurityLevel.validationError("tcp").isEmpty());
        assertTrue(SecurityLevel.validationError("tcp+encrypted:k1").isEmpty());
    }
}
