package org.consort.etcd;

import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.consort.Registration;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.etcd.proto.Event;
import org.consort.etcd.proto.WatchCreateRequest;
import org.consort.etcd.proto.WatchResponse;
import org.consort.internal.ComputedList;
import org.jspecify.annotations.Nullable;

/**
 * One watch of a client. If the client reads too slowly, the watch unsubscribes from the database, and later resumes
 * from the database's history. A slow client therefore holds at most one revision in memory, and never misses an event
 * without being notified. Runs on the event loop.
 */
final class ClientWatch {

    private static final int QUEUED_REVISIONS = 256;

    /**
     * Responses up to this size are sent in one piece, and larger ones in chunks. Some JSON clients expect each
     * response in one chunk, so the size is large enough for any single event.
     */
    private static final int WHOLE_BYTES = 4 << 20;

    private final Call call;
    private final Store store;
    private final ResponseBudget budget;
    private final long id;
    private final long timeline;
    private final Set<WatchCreateRequest.Filter> filters;
    /**
     * The flags of the request that created the watch. The other fields are not kept, because the client controls their
     * size.
     */
    private final WatchCreateRequest options;

    private final KeyRange range;
    private final Consumer<WatchResponse.Builder> cancel;
    private final Runnable tryAgain;

    /** The subscription to the database's events; null while the watch is not subscribed. */
    private @Nullable Subscription subscription;

    /** The next revision to send. The client has been sent all events before this revision. */
    private long next;

    /** The version of the users against which the client's permission was last checked. */
    private @Nullable Users checked;

    /** The events that are held back until the client has read the previous responses. */
    private List<RowEvent> kept = List.of();

    private boolean isIdle = true;
    private boolean isClosed;

    /**
     * Creates a watch, which does not subscribe until it is started.
     *
     * @param cancel ends the watch with a response that gives the reason
     */
    ClientWatch(
            Call call,
            Store store,
            ResponseBudget budget,
            WatchCreateRequest request,
            Consumer<WatchResponse.Builder> cancel) {
        this.call = call;
        this.store = store;
        this.budget = budget;
        this.id = request.getWatchId();
        this.timeline = store.view().timeline();
        this.filters = Set.copyOf(request.getFiltersList());
        this.options = WatchCreateRequest.newBuilder()
                .setPrevKv(request.getPrevKv())
                .setFragment(request.getFragment())
                .setProgressNotify(request.getProgressNotify())
                .build();
        this.range = rangeOf(request);
        this.cancel = cancel;
        this.tryAgain = () -> call.whenReady(this::resume);
    }

    static KeyRange rangeOf(WatchCreateRequest request) {
        return Rows.range(
                request.getKey().isEmpty() ? Key.FIRST.next() : Rows.key(request.getKey()), request.getRangeEnd());
    }

    long id() {
        return id;
    }

    void start(long revision) {
        next = revision;
        resume();
    }

    void close() {
        isClosed = true;
        budget.events().stopWaiting(tryAgain);
        takeKept();
        unsubscribe();
    }

    /** Returns an object that identifies the current subscription, to be passed to {@link #advance}. */
    Object subscription() {
        return subscription == null ? this : subscription;
    }

    /**
     * Advances the watch to the revision that {@link Database#watchProgress} returned. Returns false if that revision
     * does not apply to this watch, either because the watch has not been subscribed continuously since the progress
     * was requested, or because it is already at a later revision.
     *
     * @param asked the subscription at the time when the progress was requested
     */
    boolean advance(@Nullable Object asked, long revision) {
        if (subscription == null || !subscription.equals(asked) || Math.max(1, revision) < next - 1) {
            return false;
        }
        next = Math.max(next, revision + 1);
        return true;
    }

    /**
     * Returns true if the client has requested progress notifications and has been sent no event since the previous
     * invocation of this method.
     */
    boolean takeIdle() {
        boolean wasIdle = isIdle;
        isIdle = true;
        return wasIdle && options.getProgressNotify();
    }

    private void resume() {
        if (!isClosed) {
            Subscription started = new Subscription();
            started.registration = store.database().watch(Watch.from(next, store.table(), range), started);
            subscription = started;
        }
    }

    /**
     * Handles a jump in the replica's history, normally by cancelling the watch as compacted. With the quorum protocol,
     * a replica returns to an earlier revision only to recover from its log. If the timeline is unchanged, the replica
     * then repeats the same writes, so the watch resumes instead.
     */
    private void skip(long after, long to) {
        unsubscribe();
        store.whenJoined(call, () -> {
            if (to < after
                    && store.view().timeline() == timeline
                    && store.group().stack().protocol().equals("quorum")) {
                resume();
            } else if (!isClosed) {
                cancel.accept(WatchResponse.newBuilder().setCompactRevision(to + 1));
            }
        });
    }

    private void suspend() {
        unsubscribe();
        call.whenReady(this::resume);
    }

    private void unsubscribe() {
        if (subscription != null) {
            subscription.registration.close();
            subscription = null;
        }
    }

    private void deliver(long revision, List<RowEvent> events) {
        // If the watch has to read these events again, it must not resume at an older revision, which may have been
        // compacted.
        next = revision;
        if (events.size() > EventBudget.HUGE_EVENTS) {
            deliverHuge(revision, events);
        } else if (call.isReady()) {
            send(revision, events);
        } else if (budget.events().keep(heapBytes(events))) {
            // Keep these events in memory. If they were read again from the history, thousands of watches would resume,
            // only to find the send buffer full again.
            unsubscribe();
            // Copy the list, because a sublist of a computed list would keep the whole revision in memory.
            kept = List.copyOf(events);
            call.whenReady(() -> {
                send(revision, takeKept());
                resume();
            });
        } else {
            suspend();
        }
    }

    private List<RowEvent> takeKept() {
        List<RowEvent> events = kept;
        kept = List.of();
        budget.events().forget(heapBytes(events));
        return events;
    }

    private void deliverHuge(long revision, List<RowEvent> events) {
        int count = events.size();
        if (!call.isReady()) {
            suspend();
        } else if (budget.events().beginSending(count, tryAgain)) {
            call.run(() -> send(revision, events));
            call.whenSent(() -> budget.events().endSending(count));
        } else {
            unsubscribe();
        }
    }

    private void send(long revision, List<RowEvent> events) {
        if (isClosed || !isStillPermitted()) {
            return;
        }
        next = revision + 1;
        int[] passing = IntStream.range(0, events.size())
                .filter(index -> passesFilters(events.get(index)))
                .toArray();
        List<Response<Event>> items =
                ComputedList.of(passing.length, index -> Response.of(event(events.get(passing[index]), revision)));
        WatchResponse.Builder head =
                WatchResponse.newBuilder().setHeader(store.header(revision)).setWatchId(id());
        for (int from = 0, to; from < items.size(); from = to) {
            to = options.getFragment() ? endOfFragment(items, from) : items.size();
            Response<?> response = new Response<>(
                    head.setFragment(to < items.size()).build(),
                    WatchResponse.EVENTS_FIELD_NUMBER,
                    items.subList(from, to));
            call.send(from == 0 ? response.builtUpTo(WHOLE_BYTES) : response);
            isIdle = false;
        }
        if (call.isSending()) {
            budget.hold(call, heapBytes(events));
            call.whenSent(() -> budget.release(call));
        }
    }

    private static int endOfFragment(List<Response<Event>> items, int from) {
        long bytes = 0;
        for (int to = from; to < items.size(); to++) {
            bytes += items.get(to).size();
            if (bytes > Routes.REQUEST_BYTES && to > from) {
                return to;
            }
        }
        return items.size();
    }

    private static long heapBytes(List<RowEvent> events) {
        return events.stream().mapToLong(ClientWatch::heapBytes).sum();
    }

    private static long heapBytes(RowEvent event) {
        return event.row().map(Rows::heapBytes).orElse(0L)
                + event.previous().map(Rows::heapBytes).orElse(0L);
    }

    /**
     * Returns true if the client may still read the watched range, and otherwise cancels the watch. A local read of the
     * users is enough, because the replica has applied the event, and therefore every earlier change to the users.
     */
    private boolean isStillPermitted() {
        Users users = store.localUsers();
        try {
            if (!users.equals(checked)) {
                Access access = users.access(call.credentials());
                access.checkRead(range);
                // Do not cache the check for a token from the token file, which can be revoked without any change to
                // the users.
                checked = users.isEnforced() && access.user().isEmpty() ? null : users;
            }
            return true;
        } catch (StatusRuntimeException refused) {
            cancel.accept(WatchResponse.newBuilder().setCancelReason(WatchStream.reason(refused.getStatus())));
            return false;
        }
    }

    private boolean passesFilters(RowEvent event) {
        return !filters.contains(
                event.row().isPresent() ? WatchCreateRequest.Filter.NOPUT : WatchCreateRequest.Filter.NODELETE);
    }

    private Event event(RowEvent change, long revision) {
        Event.Builder event = Event.newBuilder();
        if (change.row().isPresent()) {
            event.setKv(Rows.keyValue(change.row().get()));
        } else {
            event.setType(Event.Type.DELETE)
                    .getKvBuilder()
                    .setKey(Rows.bytes(change.key()))
                    .setModRevision(revision);
        }
        change.previous().filter(row -> options.getPrevKv()).map(Rows::keyValue).ifPresent(event::setPrevKv);
        return event.build();
    }

    /** Passes events from the group's callback thread to the event loop. */
    private final class Subscription implements WatchListener {

        private final AtomicInteger queued = new AtomicInteger();
        private Registration registration = () -> {};

        /**
         * True once the queue has overflowed or the server has stopped; later events are dropped. Used only on the
         * callback thread.
         */
        private boolean hasOverflowed;

        @Override
        public void changed(long revision, List<RowEvent> events) {
            try {
                if (queued.incrementAndGet() <= QUEUED_REVISIONS) {
                    post(() -> {
                        queued.decrementAndGet();
                        deliver(revision, events);
                    });
                } else {
                    post(ClientWatch.this::suspend);
                    hasOverflowed = true;
                }
            } catch (OutOfMemoryError e) {
                call.abandon();
            }
        }

        @Override
        public void compacted(long after, long to) {
            try {
                post(() -> skip(after, to));
            } catch (OutOfMemoryError e) {
                call.abandon();
            }
        }

        private void post(Runnable task) {
            if (hasOverflowed) {
                return;
            }
            try {
                call.loop().execute(() -> {
                    if (equals(subscription)) {
                        call.run(task);
                    }
                });
            } catch (RejectedExecutionException e) {
                // The event loop rejects the task because the server has stopped.
                hasOverflowed = true;
            }
        }
    }
}
