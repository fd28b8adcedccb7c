package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.junit.jupiter.api.Test;

class StackRequestsTest {

    @Test
    void stack_change_after_leaving_the_group_is_rejected_immediately_without_a_callback() {
        StackRequests requests = new StackRequests(() -> "left by its own wish", task -> {}, CompletableFuture::new);
        Outcome<StackChangeResult> outcome = requests.ask(ProtocolStack.of("ring"), () -> null, (local, open) -> {})
                .getNow(new Outcome.Unknown<>("nothing"));
        assertTrue(outcome instanceof Outcome.NotExecuted, outcome.toString());
        assertTrue(((Outcome.NotExecuted<?>) outcome).detail().contains("left by its own wish"), outcome.toString());
    }

    /** If such a stack reached the member's thread, it would make the member fail. */
    @Test
    void oversized_stack_description_is_rejected_before_it_reaches_the_member() {
        StackRequests requests = new StackRequests(() -> "", task -> {}, CompletableFuture::new);
        ProtocolStack wanted = ProtocolStack.of("ring").with("name", "x".repeat(1 << 20));
        Outcome<StackChangeResult> outcome =
                requests.ask(wanted, () -> null, (local, open) -> {}).getNow(new Outcome.Unknown<>("nothing"));
        assertTrue(
                outcome instanceof Outcome.NotExecuted<?> refused
                        && refused.detail().contains("more than 16384 characters"),
                () -> outcome.toString().substring(0, 80));
    }

    @Test
    void stack_change_with_a_control_character_in_a_setting_name_or_value_is_refused() {
        StackRequests requests = new StackRequests(() -> "", task -> {}, CompletableFuture::new);
        Map.of(
                        ProtocolStack.of("ring").with("window.bytes", "\n1048576"),
                        "control character",
                        ProtocolStack.of("ring").with("window\r", "1"),
                        "control character")
                .forEach((wanted, why) -> {
                    Outcome<StackChangeResult> outcome = requests.ask(wanted, () -> null, (local, open) -> {})
                            .join();
                    assertTrue(
                            outcome instanceof Outcome.NotExecuted<?> refused
                                    && refused.detail().contains(why),
                            outcome::toString);
                });
    }
}
