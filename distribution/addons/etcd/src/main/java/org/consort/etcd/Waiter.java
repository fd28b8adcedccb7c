package org.consort.etcd;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Registration;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;

/** Lets a call wait for changes of rows, one at a time. Event loop. */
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

    /** Any thread. */
    boolean hasWaited() {
        return hasWaited;
    }

    /**
     * @param then gets the revision of the first change after the given revision, or 0 if that may have been compacted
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
