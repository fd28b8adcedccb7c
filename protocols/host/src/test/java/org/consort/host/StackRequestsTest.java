package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.ProtocolStack;
import org.consort.StackOutcome;
import org.junit.jupiter.api.Test;

class StackRequestsTest {

    @Test
    void a_group_that_was_left_refuses_at_once_since_it_has_no_callbacks_any_more() {
        StackRequests requests = new StackRequests(() -> "left by its own wish", task -> {}, CompletableFuture::new);
        StackOutcome outcome = requests.ask(ProtocolStack.of("ring"), () -> null, (local, open) -> {})
                .getNow(new StackOutcome.Unknown("nothing"));
        assertTrue(outcome instanceof StackOutcome.Refused, outcome.toString());
        assertTrue(((StackOutcome.Refused) outcome).why().contains("left by its own wish"), outcome.toString());
    }

    /** On the member's thread, these would end the member. */
    @Test
    void a_stack_that_makes_no_sense_is_refused_before_the_member_hears_of_it() {
        StackRequests requests = new StackRequests(() -> "", task -> {}, CompletableFuture::new);
        for (ProtocolStack wanted : List.of(
                ProtocolStack.of("ring").secured("encrpyted"),
                ProtocolStack.of("ring").with("name", "x".repeat(1 << 20)))) {
            StackOutcome outcome =
                    requests.ask(wanted, () -> null, (local, open) -> {}).getNow(new StackOutcome.Unknown("nothing"));
            assertTrue(
                    outcome instanceof StackOutcome.Refused refused
                            && (refused.why().contains("nearest known: 'encrypted'")
                                    || refused.why().contains("more than 16384 characters")),
                    () -> outcome.toString().substring(0, 80));
        }
    }

    @Test
    void control_characters_and_a_security_level_in_the_name_of_the_transport_are_refused() {
        StackRequests requests = new StackRequests(() -> "", task -> {}, CompletableFuture::new);
        Map.of(
                        ProtocolStack.of("ring").with("window.bytes", "\n1048576"),
                        "control character",
                        ProtocolStack.of("ring").with("window\r", "1"),
                        "control character",
                        ProtocolStack.of("ring").over("tcp+encrypted:k1"),
                        "not the name of a transport")
                .forEach((wanted, why) -> {
                    StackOutcome outcome = requests.ask(wanted, () -> null, (local, open) -> {})
                            .join();
                    assertTrue(
                            outcome instanceof StackOutcome.Refused refused
                                    && refused.why().contains(why),
                            outcome::toString);
                });
    }
}
