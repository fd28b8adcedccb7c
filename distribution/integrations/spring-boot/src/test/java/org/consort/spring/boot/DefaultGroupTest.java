package org.consort.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.atomic.AtomicReference;
import org.consort.Group;
import org.consort.Node;
import org.consort.processes.Await;
import org.junit.jupiter.api.Test;

class DefaultGroupTest {

    private static final AtomicReference<Group> JOINED = new AtomicReference<>();

    static class Broken {
        Broken(Node node) throws Exception {
            Await.until("the node joins", () -> node.group("main").isPresent());
            JOINED.set(node.group("main").orElseThrow());
            throw new IllegalStateException("broken");
        }
    }

    @Test
    void the_node_joins_while_other_beans_are_created_and_leaves_if_one_fails() {
        try (var applications = new Applications()) {
            var failure = assertThrows(RuntimeException.class, () -> applications.start("", Broken.class));

            assertEquals("broken", failure.getCause().getCause().getMessage());
            assertEquals(Group.State.LEFT, JOINED.get().state());
        }
    }
}
