package org.consort.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.consort.Group;
import org.consort.Node;
import org.consort.host.ConsortNode;
import org.consort.junit.ConsortExtension;
import org.consort.processes.Await;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ConfigurableApplicationContext;

class ProbesTest {

    private static final Class<?> AVAILABILITY = ApplicationAvailabilityAutoConfiguration.class;

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    @AutoClose
    private final Applications applications = new Applications();

    private static LivenessState liveness(ConfigurableApplicationContext context) {
        return context.getBean(ApplicationAvailability.class).getLivenessState();
    }

    @Test
    void a_blocked_instance_stays_ready_and_live_and_can_be_forced() {
        var context = applications.start(consort.group("a"), AVAILABILITY);
        ConsortEndpoint endpoint = context.getBean(ConsortEndpoint.class);
        String group = consort.group("a").name();
        assertEquals(409, endpoint.force(group, true).getStatus());

        consort.cut("a");
        consort.awaitState("a", Group.State.BLOCKED);
        assertEquals("UP", context.getBean(Groups.class).status());
        assertEquals(LivenessState.CORRECT, liveness(context));

        assertEquals(400, endpoint.force(group, false).getStatus());
        assertEquals(
                Map.of("missing", List.of("b", "c")),
                endpoint.force(group, true).getBody());
        consort.group("a").submit(ByteBuffer.allocate(1)).join();
    }

    @Test
    void only_a_member_that_ends_unasked_fails_liveness() throws Exception {
        var asked = applications.start(consort.group("a"), AVAILABILITY);
        consort.group("a").leave().join();
        var failed = applications.start("", AVAILABILITY);
        ((ConsortNode) failed.getBean(Node.class)).halt();

        Await.until("it is broken", () -> liveness(failed) == LivenessState.BROKEN);
        assertEquals(LivenessState.CORRECT, liveness(asked));
    }
}
