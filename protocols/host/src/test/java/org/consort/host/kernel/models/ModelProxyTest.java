package org.consort.host.kernel.models;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.spi.model.AwaitedRegistration;
import org.junit.jupiter.api.Test;

/** Tests the proxy through which users access a model's API while the model is replaced by newer versions. */
class ModelProxyTest {

    /** A test API whose default methods are implemented in terms of its abstract method. */
    interface Api {
        String version();

        default Supplier<String> later() {
            return this::version;
        }

        default String named() {
            return "version " + version();
        }
    }

    /**
     * A test API with one asynchronous and one synchronous method. Both are rejected while no version of the model is
     * active.
     */
    public interface Calls {
        CompletableFuture<Long> request();

        int size();
    }

    public interface Registers {
        Registration register(Registration result);
    }

    private static final Outcome.NotExecuted<?> BUSY = new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "being updated");

    private static Api of(String version) {
        return () -> version;
    }

    @Test
    void reference_captured_by_a_default_method_calls_the_new_model_after_its_bundle_is_replaced() {
        ModelProxy proxy = ModelProxy.of("test", Api.class, of("one")).orElseThrow();
        Api held = (Api) proxy.proxy();
        Supplier<String> kept = held.later();
        assertEquals("one", kept.get());

        proxy.leave(BUSY, Map.of("version", "none"));
        assertEquals("none", kept.get());
        proxy.enter(of("two"));
        proxy.serve();

        assertEquals("two", kept.get());
        assertEquals("version two", held.named());
        assertSame(held, proxy.proxy());
    }

    @Test
    void repeated_close_is_forwarded_only_to_an_awaited_registration_that_has_not_ended() {
        Registers model = result -> result;
        Registers held = (Registers)
                ModelProxy.of("test", Registers.class, model).orElseThrow().proxy();
        List<String> closed = new ArrayList<>();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        List<Registration> both = List.of(
                held.register(() -> closed.add("plain")),
                held.register(new AwaitedRegistration(() -> closed.add("awaited"), ended)));

        both.forEach(Registration::close);
        both.forEach(Registration::close);
        ended.complete(true);
        both.forEach(Registration::close);

        assertEquals(List.of("plain", "awaited", "awaited"), closed);
    }

    @Test
    void calls_without_a_cached_result_are_rejected_while_the_models_bundle_is_being_replaced() {
        ModelProxy proxy = ModelProxy.of("test", Calls.class, new Object()).orElseThrow();
        proxy.leave(BUSY, Map.of());
        Calls held = (Calls) proxy.proxy();

        assertEquals(BUSY, Outcome.of(held.request()).join());
        assertThrows(NotExecutedException.class, held::size);
    }

    @Test
    void override_of_a_default_method_in_the_model_is_called_instead_of_the_default() {
        ModelProxy proxy = ModelProxy.of("test", Api.class, new Api() {
                    @Override
                    public String version() {
                        return "one";
                    }

                    @Override
                    public String named() {
                        return "the first";
                    }
                })
                .orElseThrow();

        assertEquals("the first", ((Api) proxy.proxy()).named());
    }
}
