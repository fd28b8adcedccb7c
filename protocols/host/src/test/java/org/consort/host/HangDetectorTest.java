package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.consort.Group.State;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.kernel.modules.HostContext;
import org.consort.host.kernel.modules.ProtocolGuard;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that a hang is attributed to a protocol only if a call into the protocol neither returns nor delivers anything.
 */
class HangDetectorTest {

    private final ProtocolGuard guard = new ProtocolGuard((factory, cause) -> {});
    private final HangDetector detector = new HangDetector("orders", 0);
    private Runnable host = () -> {};
    private int abandoned;

    @Test
    void hanging_protocol_call_is_reported_as_blocking_the_group_until_the_call_returns() {
        inProtocol(context -> {
            assertEquals(State.ACTIVE, sample(3));
            assertEquals(State.BLOCKED, sample(1));
            assertTrue(detector.hang().orElseThrow().contains("in protocol 'acme'"));
        });
        assertEquals(State.ACTIVE, sample(10));
        assertEquals(0, abandoned);
    }

    @Test
    void time_spent_in_a_slow_model_is_not_reported_as_a_protocol_hang() {
        host = () -> assertEquals(State.ACTIVE, sample(5));
        inProtocol(context -> context.install(null));
    }

    @Test
    void long_protocol_call_that_keeps_delivering_is_not_a_hang() {
        inProtocol(context -> {
            for (int index = 0; index < 5; index++) {
                context.deliver(null, index);
                assertEquals(State.ACTIVE, sample(1));
            }
        });
    }

    @Test
    void endless_loop_that_only_sends_frames_is_a_hang() {
        host = () -> sample(1);
        inProtocol(context -> {
            for (int i = 0; i < 4; i++) {
                context.send(null, null);
            }
        });
        assertTrue(detector.hang().isPresent());
    }

    @Test
    @Timeout(60)
    void thread_abandoned_in_a_hanging_protocol_call_cannot_call_the_host_when_it_wakes_up() {
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        CompletableFuture<Void> wakes = new CompletableFuture<>();
        CompletableFuture<Void> reached = new CompletableFuture<>();
        host = () -> reached.complete(null);
        Thread thread = new Thread(() -> inProtocol(context -> {
            hangs.complete(null);
            wakes.join();
            context.deliver(null, 1);
        }));
        thread.setDaemon(true);
        thread.start();
        hangs.join();
        sample(10);
        assertEquals(1, abandoned);

        wakes.complete(null);
        while (thread.isAlive() && LockSupport.getBlocker(thread) != guard) {
            Thread.onSpinWait();
        }
        assertFalse(reached.isDone());
    }

    private State sample(int times) {
        for (int i = 0; i < times; i++) {
            detector.check(guard, () -> new StackTraceElement[0], factory -> abandoned++);
        }
        return detector.correct(State.ACTIVE);
    }

    private void inProtocol(Consumer<ProtocolContext> code) {
        var context = (HostContext) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {HostContext.class}, (proxy, method, arguments) -> {
                    host.run();
                    return null;
                });
        var acme = new ProtocolFactory() {
            @Override
            public String type() {
                return "acme";
            }

            @Override
            public void validate(Settings settings, View view) {}

            @Override
            public Protocol create(Settings settings, MemberId self, ProtocolContext guarded) {
                code.accept(guarded);
                return new ProtocolStandIn.Instance();
            }
        };
        guard.create(acme, new Settings("acme", Map.of()), new MemberId("a", 1), context);
    }
}
