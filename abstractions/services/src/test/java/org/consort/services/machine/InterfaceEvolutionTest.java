package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.tools.ToolProvider;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.Registration;
import org.consort.service.Replicated;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that two releases of a service whose records and enums differ can serve at the same time and can replace each
 * other.
 */
class InterfaceEvolutionTest {

    enum OldSpeed {
        NORMAL
    }

    record OldOrder(String item, OldSpeed speed) {}

    record OldReceipt(int number, List<OldOrder> orders) {}

    interface OldShop {
        CompletableFuture<OldReceipt> place(OldOrder order);
    }

    enum Speed {
        NORMAL,
        EXPRESS
    }

    record Order(String item, Speed speed, Optional<String> note) {}

    record Receipt(int number, List<Order> orders, String clerk) {}

    interface Shop {
        CompletableFuture<Receipt> place(Order order);
    }

    static class Counting implements Replicated {
        int count;

        @Override
        public void save(OutputStream out) throws IOException {
            out.write(count);
        }

        @Override
        public void load(InputStream in) throws IOException {
            count = in.read();
        }
    }

    static final class FirstRelease extends Counting implements OldShop {
        @Override
        public CompletableFuture<OldReceipt> place(OldOrder order) {
            return CompletableFuture.completedFuture(new OldReceipt(++count, List.of(order)));
        }
    }

    static class SecondRelease extends Counting implements Shop {
        @Override
        public CompletableFuture<Receipt> place(Order order) {
            return CompletableFuture.completedFuture(new Receipt(++count, List.of(order), "Ann"));
        }
    }

    private static final OldOrder OLD_ORDER = new OldOrder("tea", OldSpeed.NORMAL);
    private static final Order WITH_NOTE = new Order("tea", Speed.NORMAL, Optional.of("green"));
    private static final Order WITHOUT_NOTE = new Order("tea", Speed.NORMAL, Optional.empty());

    private final Cluster cluster = new Cluster(2);
    private final Registration first = start(0, OldShop.class, new FirstRelease());

    private <T> Registration start(int at, Class<T> type, T object) {
        Registration registration = cluster.at(at)
                .replicate(type, "shop", object)
                .release("same rules")
                .active();
        cluster.settle();
        return registration;
    }

    private <T> T proxy(Class<T> type) {
        return cluster.at(cluster.nodes.size() - 1).proxy(type, "shop");
    }

    @Test
    void callers_with_the_old_or_the_new_interface_get_their_results_without_a_replica_mismatch() {
        start(1, Shop.class, new SecondRelease());

        assertEquals(
                new OldReceipt(1, List.of(OLD_ORDER)),
                cluster.settled(proxy(OldShop.class).place(OLD_ORDER)));
        assertEquals(
                "Ann", cluster.settled(proxy(Shop.class).place(WITHOUT_NOTE)).clerk());

        assertEquals(0, cluster.at(0).list().get("shop").mismatches());
    }

    @Test
    void value_in_a_new_record_component_is_refused_until_all_replicas_have_it() {
        start(1, Shop.class, new SecondRelease());

        Throwable during = cluster.failure(proxy(Shop.class).place(WITH_NOTE));
        first.close();
        cluster.settle();
        Receipt after = cluster.settled(proxy(Shop.class).place(WITH_NOTE));

        assertTrue(assertInstanceOf(NotExecutedException.class, during)
                .getMessage()
                .contains("'note'"));
        assertEquals(new Receipt(1, List.of(WITH_NOTE), "Ann"), after);
    }

    @Test
    void value_in_a_component_that_the_serving_release_lacks_is_refused() {
        assertInstanceOf(
                NotExecutedException.class, cluster.failure(proxy(Shop.class).place(WITH_NOTE)));

        assertEquals(1, cluster.settled(proxy(Shop.class).place(WITHOUT_NOTE)).number());
    }

    /** The replay must give the results that the callers got. */
    @Test
    void call_of_level_0_is_replayed_without_the_component_after_the_level_was_raised() {
        Cluster old = new Cluster(1, 0);
        old.at(0).replicate(OldShop.class, "shop", new FirstRelease()).active();
        old.settled(old.at(0).proxy(Shop.class, "shop").place(WITH_NOTE));
        old.raiseLevel();
        old.crashAndRestart(0);

        old.at(0).replicate(OldShop.class, "shop", new FirstRelease()).active();

        assertEquals(
                2,
                old.settled(old.at(0).proxy(Shop.class, "shop").place(WITHOUT_NOTE))
                        .number());
    }

    @Test
    void new_enum_constant_is_rejected_until_all_replicas_have_it() {
        start(1, Shop.class, new SecondRelease());
        Order express = new Order("tea", Speed.EXPRESS, Optional.empty());

        assertInstanceOf(
                NotExecutedException.class, cluster.failure(proxy(Shop.class).place(express)));
        assertEquals(0, cluster.at(0).list().get("shop").mismatches());
        first.close();
        cluster.settle();

        assertEquals(1, cluster.settled(proxy(Shop.class).place(express)).number());
    }

    @Test
    void the_second_release_replays_the_calls_of_the_first_release_after_a_crash() {
        cluster.settled(proxy(OldShop.class).place(OLD_ORDER));
        cluster.join();
        cluster.crash(0);

        start(1, Shop.class, new SecondRelease());

        assertEquals(2, cluster.settled(proxy(Shop.class).place(WITH_NOTE)).number());
    }

    interface Overloaded {
        CompletableFuture<OldReceipt> place(Order order);

        CompletableFuture<OldReceipt> place(Receipt receipt);
    }

    @Test
    void call_to_an_unknown_overload_is_rejected_instead_of_matched_to_another_overload() {
        assertInstanceOf(
                NotExecutedException.class,
                cluster.failure(proxy(Overloaded.class).place(WITH_NOTE)));
    }

    @Test
    void result_that_the_caller_cannot_decode_is_reported_as_an_unknown_outcome() {
        first.close();
        start(1, Shop.class, new SecondRelease() {
            @Override
            public CompletableFuture<Receipt> place(Order order) {
                return super.place(new Order("tea", Speed.EXPRESS, Optional.empty()));
            }
        });

        assertInstanceOf(
                OutcomeUnknownException.class,
                cluster.failure(proxy(OldShop.class).place(OLD_ORDER)));
    }

    /**
     * Compiles and loads one release of the interface {@code Post}. Compiling at run time is necessary because both
     * versions of the record {@code Order} must have the same class name.
     */
    private static Class<?> release(Path folder, String orderComponents) throws Exception {
        Path source =
                Files.writeString(Files.createDirectories(folder).resolve("Post.java"), """
                public interface Post {
                    record Order(%s) {}
                    record Gift(String item, String note) {}
                    java.util.concurrent.CompletableFuture<Void> send(Order order);
                    java.util.concurrent.CompletableFuture<Void> send(Gift gift);
                }
                """.formatted(orderComponents));
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()));
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, Replicated.class.getClassLoader())
                .loadClass("Post");
    }

    private <T> void record(int at, Class<T> type, List<String> received) {
        Object object =
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    received.add(arguments[0].toString());
                    return null;
                });
        cluster.at(at).replicate(type, "post", type.cast(object)).stateless().active();
        cluster.settle();
    }

    @Test
    void new_record_component_is_refused_while_a_replica_lacks_it_even_if_another_overload_has_that_component(
            @TempDir Path folder) throws Exception {
        List<String> received = new ArrayList<>();
        Class<?> next = release(folder.resolve("2"), "String item, String note");
        record(0, release(folder.resolve("1"), "String item"), received);
        record(1, next, received);
        Class<?> order = next.getClassLoader().loadClass("Post$Order");

        for (String note : Arrays.asList("urgent", null)) {
            next.getMethod("send", order)
                    .invoke(cluster.at(1).proxy(next, "post"), order.getConstructors()[0].newInstance("tea", note));
        }
        cluster.settle();

        assertEquals(List.of("Order[item=tea]", "Order[item=tea, note=null]"), received);
    }
}
