package org.consort.launcher.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BrowserTest {

    @Test
    void browser_is_opened_only_on_a_local_desktop() {
        assertEquals(Optional.of(new Browser("xdg-open")), Browser.at(Map.of("DISPLAY", ":0"), "Linux"));
        assertEquals(Optional.of(new Browser("open")), Browser.at(Map.of(), "Mac OS X"));
        assertEquals(Optional.empty(), Browser.at(Map.of(), "Linux"));
        assertEquals(Optional.empty(), Browser.at(Map.of("DISPLAY", ":0", "SSH_CONNECTION", "x"), "Linux"));
    }
}
