package org.consort.launcher.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BrowserTest {

    @Test
    void only_who_sits_at_a_desktop_is_shown_a_page() {
        assertEquals(Optional.of(new Browser("xdg-open")), Browser.at(Map.of("DISPLAY", ":0"), "Linux"));
        assertEquals(Optional.of(new Browser("open")), Browser.at(Map.of(), "Mac OS X"));
        assertEquals(Optional.empty(), Browser.at(Map.of(), "Linux"));
        assertEquals(Optional.empty(), Browser.at(Map.of("DISPLAY", ":0", "SSH_CONNECTION", "x"), "Linux"));
    }
}
