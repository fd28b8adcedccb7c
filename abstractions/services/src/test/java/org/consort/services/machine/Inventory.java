package org.consort.services.machine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import org.consort.service.Replicated;

/** A service for tests of releases and failures. */
interface Inventory {

    /**
     * Reserves the given quantity, unless it is too large for this release. The result is true if the order was
     * accepted.
     */
    CompletableFuture<Boolean> reserve(int quantity);

    /** Like {@link #reserve}, but the result does not show whether the order was accepted. */
    default CompletableFuture<Void> reserveSilently(int quantity) {
        return reserve(quantity).thenAccept(isAccepted -> {});
    }

    CompletableFuture<Integer> reserved();

    CompletableFuture<Void> cancelAll();

    /** An implementation of the inventory. Each value of {@code mostPerOrder} counts as a different release. */
    class Warehouse implements Inventory, Replicated {
        final int mostPerOrder;
        int reserved;
        int executed;

        /**
         * The minimum quantity of an order. It is not part of the release fingerprint, because the field is not final.
         */
        int leastPerOrder;

        /** The number of bytes that each reserved piece adds to the saved state. */
        transient int bytesPerPiece;

        transient boolean canLoad = true;
        transient boolean canSave = true;

        /** A call with this quantity throws an {@code OutOfMemoryError}. */
        transient int fatalQuantity = -1;

        Warehouse(int mostPerOrder) {
            this.mostPerOrder = mostPerOrder;
        }

        @Override
        public CompletableFuture<Boolean> reserve(int quantity) {
            executed++;
            reserved += quantity >= leastPerOrder && quantity <= mostPerOrder ? quantity : 0;
            if (quantity == fatalQuantity) {
                throw new OutOfMemoryError("of the test");
            }
            return CompletableFuture.completedFuture(quantity <= mostPerOrder);
        }

        @Override
        public CompletableFuture<Integer> reserved() {
            return CompletableFuture.completedFuture(reserved);
        }

        @Override
        public CompletableFuture<Void> cancelAll() {
            reserved = 0;
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void save(OutputStream out) throws IOException {
            if (!canSave) {
                throw new IOException("save is broken");
            }
            new DataOutputStream(out).writeInt(reserved);
            byte[] piece = new byte[bytesPerPiece];
            for (int i = 0; i < reserved && bytesPerPiece > 0; i++) {
                out.write(piece);
            }
        }

        @Override
        public void load(InputStream in) throws IOException {
            if (!canLoad) {
                throw new IOException("unknown format");
            }
            reserved = new DataInputStream(in).readInt();
        }
    }
}
