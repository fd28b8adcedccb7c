package org.consort.equilibrium.machine;

import java.util.concurrent.atomic.AtomicLong;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementError;
import org.consort.models.DeclinedException;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.MemoryBudget;

/**
 * Keeps the values of the agreements within the memory budget. Only the member at which a proposal is made can refuse
 * it, before anything is sent. So the budget never changes how a member handles a message or a log entry. Thread-safe.
 */
final class AgreementMemory {

    /** The size of a closed account. No value exceeds it, so the account never grows again. */
    private static final long CLOSED = Long.MAX_VALUE;

    private final MemoryBudget budget;
    private final AtomicLong allBytes = new AtomicLong();
    private final AtomicLong allLearnedBytes = new AtomicLong();
    private volatile int members = 1;

    AgreementMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    void members(int count) {
        members = count;
    }

    private void report() {
        budget.reportState(allBytes.get());
    }

    /** The memory of one agreement. It only grows, as the agreement's value does. */
    final class Account {

        private final AtomicLong bytes = new AtomicLong();
        private long learnedBytes;

        /**
         * Makes room for the value that a proposal leads to. A proposal that needs no more memory is always accepted.
         *
         * @throws DeclinedException if the budget has no room
         * @throws NotExecutedException if it has room only as long as the other members do not propose as much
         */
        void reserve(long valueBytes) {
            long growth = valueBytes - bytes.get();
            if (growth <= 0) {
                return;
            }
            long limit = Math.max(budget.stateLimitBytes(), MemoryShare.reserveBytes(budget.groupBytes()));
            long used = allBytes.get();
            if (used + growth > limit) {
                throw new DeclinedException(
                        AgreementError.TOO_LARGE,
                        "the agreements use " + (used >> 20) + " MiB of memory, and the smallest member's memory"
                                + " budget allows " + (limit >> 20)
                                + " MiB: drop agreements, or give all members more memory");
            }
            // Each member may have as much under way, without the others knowing.
            long underWay = used - allLearnedBytes.get();
            if (underWay > 0 && used - underWay + members * (underWay + growth) > limit) {
                throw new NotExecutedException(
                        Outcome.Reason.BUSY,
                        "earlier proposals take this node's part of the free memory until all members have them:"
                                + " try again shortly");
            }
            grow(valueBytes);
        }

        /** Records the sizes of the held value, and of the value that all members have. Runs on the group's thread. */
        void update(long heldBytes, long nowLearnedBytes) {
            if (bytes.get() != CLOSED) {
                grow(heldBytes);
                allLearnedBytes.addAndGet(nowLearnedBytes - learnedBytes);
                learnedBytes = nowLearnedBytes;
                report();
            }
        }

        /** Frees the memory. Runs on the group's thread. */
        void close() {
            update(0, 0);
            long last = bytes.getAndSet(CLOSED);
            allBytes.addAndGet(last == CLOSED ? 0 : -last);
            report();
        }

        private void grow(long valueBytes) {
            allBytes.addAndGet(Math.max(0, valueBytes - bytes.getAndAccumulate(valueBytes, Math::max)));
        }
    }
}
