package org.consort.simulation;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consort.Registration;
import org.consort.service.ReadOnly;
import org.consort.service.Replicated;
import org.consort.service.ServiceBuilder;
import org.consort.service.Services;

/**
 * One release of an application with a replicated inventory.
 *
 * @param mostPerOrder the largest quantity that an order may have; this is the business rule that differs between
 *     releases
 * @param hasNewTypes true if the release's argument and result records have an additional component
 * @param canLoad false if the release's {@code load} method throws
 */
record Release(int mostPerOrder, boolean hasNewTypes, boolean canLoad) {

    static final String SERVICE = "inventory";

    /** An order quantity that every release accepts. */
    static final int SMALL_ORDER = 1;

    record Order(String id, int quantity) {}

    /**
     * The result of an order.
     *
     * @param position the order's position among the accepted orders, starting at 1; 0 if the order was refused
     */
    record Receipt(int position) {}

    interface Inventory {
        CompletableFuture<Receipt> reserve(Order order);

        CompletableFuture<Void> reserveSilently(String id, int quantity);

        @ReadOnly
        CompletableFuture<List<String>> accepted();
    }

    record UrgentOrder(String id, int quantity, boolean isUrgent) {}

    record SignedReceipt(int position, String clerk) {}

    interface NewInventory {
        CompletableFuture<SignedReceipt> reserve(UrgentOrder order);

        CompletableFuture<Void> reserveSilently(String id, int quantity);

        @ReadOnly
        CompletableFuture<List<String>> accepted();
    }

    /** Registers a new object, which reports the ID of each order that it executes. */
    Registration register(
            Services services, String algorithm, Optional<String> name, boolean hidesRule, Consumer<String> executes) {
        Release visible = hidesRule ? new Release(0, hasNewTypes, canLoad) : this;
        Warehouse object = hasNewTypes ? new NewWarehouse(visible, executes) : new OldWarehouse(visible, executes);
        object.mostPerOrder = mostPerOrder;
        ServiceBuilder<?> builder = hasNewTypes
                ? services.replicate(NewInventory.class, SERVICE, (NewInventory) object)
                : services.replicate(Inventory.class, SERVICE, (Inventory) object);
        name.ifPresent(builder::release);
        return builder.using(algorithm);
    }

    /** Places an order with this release's interface, and returns its position. */
    CompletableFuture<Integer> reserve(Services services, String id, int quantity, boolean isUrgent) {
        return hasNewTypes
                ? services.proxy(NewInventory.class, SERVICE)
                        .reserve(new UrgentOrder(id, quantity, isUrgent))
                        .thenApply(SignedReceipt::position)
                : services.proxy(Inventory.class, SERVICE)
                        .reserve(new Order(id, quantity))
                        .thenApply(Receipt::position);
    }

    /** Places an order with a method whose result does not show whether the order was accepted. */
    static CompletableFuture<Void> reserveSilently(Services services, String id, int quantity) {
        return services.proxy(Inventory.class, SERVICE).reserveSilently(id, quantity);
    }

    static CompletableFuture<List<String>> accepted(Services services) {
        return services.proxy(Inventory.class, SERVICE).accepted();
    }

    abstract static class Warehouse implements Replicated {
        private final Release release;

        /**
         * Transient so that it is not part of the release's fingerprint, because it captures the time at which the
         * object was created.
         */
        private final transient Consumer<String> executes;

        private final List<String> accepted = new ArrayList<>();
        private int mostPerOrder;

        Warehouse(Release release, Consumer<String> executes) {
            this.release = release;
            this.executes = executes;
        }

        /** An urgent order is stored differently, so replicas diverge if only some of them see that it is urgent. */
        int reserve(String id, int quantity, boolean isUrgent) {
            executes.accept(id);
            if (quantity > mostPerOrder) {
                return 0;
            }
            accepted.add(isUrgent ? id + "!" : id);
            return accepted.size();
        }

        public CompletableFuture<Void> reserveSilently(String id, int quantity) {
            reserve(id, quantity, false);
            return CompletableFuture.completedFuture(null);
        }

        public CompletableFuture<List<String>> accepted() {
            return CompletableFuture.completedFuture(List.copyOf(accepted));
        }

        @Override
        public void save(OutputStream out) throws IOException {
            out.write(String.join(" ", accepted).getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void load(InputStream in) throws IOException {
            accepted.clear();
            if (!release.canLoad) {
                throw new IOException("unknown format");
            }
            Stream.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split(" "))
                    .filter(id -> !id.isEmpty())
                    .forEach(accepted::add);
        }
    }

    private static final class OldWarehouse extends Warehouse implements Inventory {
        OldWarehouse(Release release, Consumer<String> executes) {
            super(release, executes);
        }

        @Override
        public CompletableFuture<Receipt> reserve(Order order) {
            return CompletableFuture.completedFuture(new Receipt(reserve(order.id(), order.quantity(), false)));
        }
    }

    private static final class NewWarehouse extends Warehouse implements NewInventory {
        NewWarehouse(Release release, Consumer<String> executes) {
            super(release, executes);
        }

        @Override
        public CompletableFuture<SignedReceipt> reserve(UrgentOrder order) {
            return CompletableFuture.completedFuture(
                    new SignedReceipt(reserve(order.id(), order.quantity(), order.isUrgent()), "Ann"));
        }
    }
}
