package org.consort.etcd;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Registration;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;

/**
 * Lets a call wait for the next change in a range of rows. The call can wait for only one change at a time. Runs on the
 * event loop.
 */
final class Waiter {

    private final Call call;
    private final Store store;
    private volatile boolean hasWaited;
    private Registration watching = () -> {};

    Waiter(Call call, Store store) {
        this.call = call;
        this.store = store;
        call.whenEnded(() -> watching.close());
    }

    Call call() {
        return call;
    }

    /** Returns true if the call has waited for a change at least once. May be called from any thread. */
    boolean hasWaited() {
        return hasWaited;
    }

    /**
     * Waits for the first change in the range after the revision {@code after}.
     *
     * @param then receives the revision of that change, or 0 if the change may have been compacted
     */
    void awaitChange(KeyRange range, long after, Consumer<Long> then) {
        hasWaited = true;
        call.beginWaiting();
        CompletableFuture<Long> change = new CompletableFuture<>();
        watching = store.database().watch(Watch.from(after + 1, store.table(), range), new WatchListener() {
            @Override
            public void changed(long revision, List<RowEvent> events) {
                change.complete(revision);
            }

            @Override
            public void compacted(long from, long to) {
                change.complete(0L);
            }
        });
        call.await(change, revision -> {
            watching.close();
            then.accept(revision);
        });
    }
}
