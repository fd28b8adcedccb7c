package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.consort.control.Decision;
import org.junit.jupiter.api.Test;

/** Compiles and runs the example of docs/guide/control.md. */
class DocumentedExampleTest {

    @Test
    void the_example_does_what_it_says() {
        TestLog log = TestLog.of("a", "b", "c");
        List<RollingUpgrade> handlers = log.members.values().stream()
                .map(member -> RollingUpgrade.at(member.group()))
                .toList();

        log.settle();
        var newer = RollingUpgrade.to("2.0", log.get("a").group());
        log.settle();
        var older = RollingUpgrade.to("1.5", log.get("c").group());
        log.settle();

        assertEquals(Decision.Status.COMMITTED, newer.join().status());
        assertEquals(Decision.Status.ROLLED_BACK, older.join().status());
        assertEquals("1.5 is not newer than 2.0", older.join().results().get(0).reason());
        handlers.forEach(handler -> assertEquals("2.0", handler.version()));
    }
}
