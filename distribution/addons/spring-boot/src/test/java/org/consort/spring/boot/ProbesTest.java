package org.consort.spring.boot;

import static org.consort.spring.boot.Applications.TOKEN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Node;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.junit.ConsortExtension;
import org.consort.processes.Await;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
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

    @Tag("full")
    @Test
    void blocked_instance_stays_up_and_live_and_its_endpoint_can_force_the_group_to_continue(@TempDir Path folder)
            throws IOException {
        var context = applications.start(consort.group("a"), AVAILABILITY, Applications.credentials(folder));
        ConsortEndpoint endpoint = context.getBean(ConsortEndpoint.class);
        String group = consort.group("a").name();
        assertEquals(409, endpoint.force(group, true, TOKEN).getStatus());

        consort.cut("a");
        consort.awaitState("a", Group.State.BLOCKED);
        assertEquals("UP", context.getBean(Groups.class).status());
        assertEquals(LivenessState.CORRECT, liveness(context));

        assertEquals(403, endpoint.force(group, true, null).getStatus());
        assertEquals(403, endpoint.force(group, true, "wrong").getStatus());
        assertEquals(403, endpoint.force(group, true, "bob" + TOKEN).getStatus());
        assertEquals(400, endpoint.force(group, false, TOKEN).getStatus());
        assertEquals(
                Map.of("missing", List.of("b", "c")),
                endpoint.force(group, true, TOKEN).getBody());
        consort.group("a").submit(ByteBuffer.allocate(1)).join();
    }

    @Test
    @Tag("full")
    void after_an_out_of_memory_error_only_a_member_whose_reads_hang_fails_the_liveness_probe() throws Exception {
        var working = applications.start(consort.group("a"), AVAILABILITY);
        var blocked = applications.start(consort.group("c"), AVAILABILITY);
        consort.cut("c");
        consort.awaitState("c", Group.State.BLOCKED);
        var stuck = applications.start(consort.group("b"), AVAILABILITY);
        CompletableFuture<Void> free = new CompletableFuture<>();
        consort.group("b").listen(new GroupListener() {
            @Override
            public void onView(View view) {
                free.join();
            }
        });

        assertThrows(OutOfMemoryError.class, () -> Arrays.fill(new long[64][Integer.MAX_VALUE - 8], null));

        try {
            Await.until("it is broken", () -> liveness(stuck) == LivenessState.BROKEN);
            assertEquals(LivenessState.CORRECT, liveness(working));
            assertEquals(LivenessState.CORRECT, liveness(blocked));
        } finally {
            free.complete(null);
        }
        Await.until("it works again", () -> liveness(stuck) == LivenessState.CORRECT);
    }

    @Test
    @Tag("full")
    void liveness_fails_if_the_member_halts_unexpectedly_but_not_if_it_leaves_on_request() throws Exception {
        var asked = applications.start(consort.group("a"), AVAILABILITY);
        consort.group("a").leave().join();
        var failed = applications.start("", AVAILABILITY);
        ((ConsortNode) failed.getBean(Node.class)).halt();

        Await.until("it is broken", () -> liveness(failed) == LivenessState.BROKEN);
        assertEquals(LivenessState.CORRECT, liveness(asked));
    }
}
