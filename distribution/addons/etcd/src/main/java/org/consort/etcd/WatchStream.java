package org.consort.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.database.KeyRange;
import org.consort.etcd.proto.ResponseHeader;
import org.consort.etcd.proto.WatchCreateRequest;
import org.consort.etcd.proto.WatchRequest;
import org.consort.etcd.proto.WatchResponse;
import org.consort.internal.FullHeap;

/** Handles one call of etcd's {@code Watch} service, which can carry any number of watches. Runs on the event loop. */
final class WatchStream implements Call.Handler<WatchRequest> {

    /** The watch ID of a response that does not refer to a particular watch. */
    private static final long NO_WATCH = -1;

    private static final int MAX_WATCHES = 1 << 18;
    private static final long PROGRESS_RETRY_MILLIS = 100;

    private final Call call;
    private final Store store;
    private final ResponseBudget budget;
    private final AtomicInteger allWatches;
    private final Map<Long, ClientWatch> watches = new HashMap<>();
    private long nextId;
    private boolean isProgressPending;
    private boolean wantsProgress;

    /**
     * Creates the handler of a call.
     *
     * @param allWatches the counter of all watches on the server
     */
    WatchStream(Call call, Store store, Duration progressInterval, AtomicInteger allWatches, ResponseBudget budget) {
        this.budget = budget;
        this.call = call;
        this.store = store;
        this.allWatches = allWatches;
        long millis = progressInterval.toMillis();
        ScheduledFuture<?> timer = call.loop()
                .scheduleWithFixedDelay(
                        FullHeap.skipping(() -> call.run(this::notifyIdleWatches)),
                        millis,
                        millis,
                        TimeUnit.MILLISECONDS);
        call.whenEnded(() -> {
            timer.cancel(false);
            List.copyOf(watches.keySet()).forEach(this::remove);
        });
    }

    @Override
    public void onRequest(WatchRequest request) {
        switch (request.getRequestCase()) {
            case CREATE_REQUEST -> {
                store.whenJoined(call, () -> authorizeAndCreate(request.getCreateRequest()));
                return;
            }
            case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId(), WatchResponse.newBuilder());
            case PROGRESS_REQUEST -> {
                wantsProgress = true;
                requestProgress();
            }
            case REQUEST_NOT_SET ->
                throw EtcdError.own(
                        Status.INVALID_ARGUMENT,
                        "a watch request must have create_request, cancel_request or progress_request");
        }
        call.requestMore();
    }

    /**
     * Checks the client's permission and creates a watch. The stream's next request is accepted only afterwards,
     * because clients match responses to requests by their order.
     */
    private void authorizeAndCreate(WatchCreateRequest request) {
        CompletableFuture<Users> authorized = completedFuture(request)
                .thenApply(this::checkedRange)
                .thenCompose(range -> store.authorize(call.credentials(), access -> access.checkRead(range)));
        call.await(
                authorized.handle(
                        (users, failure) -> Optional.ofNullable(failure).map(EtcdError::statusOf)),
                refusal -> {
                    store.whenJoined(call, () -> {
                        refusal.ifPresentOrElse(this::refuse, () -> create(request));
                        call.requestMore();
                    });
                });
    }

    private void refuse(Status status) {
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            // This error makes the client reconnect. etcd's "no leader" error would make it abandon all its watches.
            throw EtcdError.own(Status.UNAVAILABLE, "this node can't reach the group to check the permissions");
        }
        call.send(WatchResponse.newBuilder()
                .setHeader(store.header())
                .setCreated(true)
                .setWatchId(NO_WATCH)
                .setCanceled(true)
                .setCancelReason(reason(status))
                .build());
    }

    private void create(WatchCreateRequest request) {
        ResponseHeader header = store.header();
        while (request.getWatchId() == 0 && watches.containsKey(nextId)) {
            nextId++;
        }
        long id = request.getWatchId() == 0 ? nextId++ : request.getWatchId();
        ClientWatch watch = new ClientWatch(
                call, store, budget, request.toBuilder().setWatchId(id).build(), why -> cancel(id, why));
        watches.put(id, watch);
        allWatches.incrementAndGet();
        call.send(WatchResponse.newBuilder()
                .setHeader(header)
                .setCreated(true)
                .setWatchId(id)
                .build());
        watch.start(request.getStartRevision() == 0 ? header.getRevision() + 1 : request.getStartRevision());
    }

    private KeyRange checkedRange(WatchCreateRequest request) {
        KeyRange range = ClientWatch.rangeOf(request);
        refuseIf(range.equals(Rows.NONE), "mvcc: watcher range is empty");

        refuseIf(
                request.getWatchId() != 0 && watches.containsKey(request.getWatchId()),
                "mvcc: duplicate watch ID provided on the WatchStream");
        refuseIf(request.getStartRevision() < 0, "consort: the start revision is negative");
        refuseIf(request.getFiltersList().contains(WatchCreateRequest.Filter.UNRECOGNIZED), "consort: unknown filter");
        refuseIf(allWatches.get() >= MAX_WATCHES, "consort: this node already has " + MAX_WATCHES + " watches");
        return range;
    }

    private static void refuseIf(boolean condition, String reason) {
        if (condition) {
            throw Status.UNKNOWN.withDescription(reason).asRuntimeException();
        }
    }

    /**
     * Formats a status as the reason for cancelling a watch. etcd's client compares the whole text, so gRPC errors must
     * be formatted exactly as Go formats them.
     */
    static String reason(Status status) {
        String code = switch (status.getCode()) {
            case PERMISSION_DENIED -> "PermissionDenied";
            case UNAUTHENTICATED -> "Unauthenticated";
            case INVALID_ARGUMENT -> "InvalidArgument";
            default -> "";
        };
        return (code.isEmpty() ? "" : "rpc error: code = " + code + " desc = ") + status.getDescription();
    }

    private void cancel(long id, WatchResponse.Builder why) {
        if (remove(id)) {
            call.send(why.setHeader(store.header())
                    .setWatchId(id)
                    .setCanceled(true)
                    .build());
        }
    }

    private boolean remove(long id) {
        ClientWatch watch = watches.remove(id);
        if (watch != null) {
            watch.close();
            allWatches.decrementAndGet();
        }
        return watch != null;
    }

    /**
     * Answers a progress request with a revision up to which the client has been sent the events of all its watches.
     */
    private void requestProgress() {
        if (isProgressPending || !wantsProgress) {
            return;
        }
        isProgressPending = true;
        wantsProgress = false;
        Map<ClientWatch, Object> asked = subscriptions();
        call.await(store.database().watchProgress(), revision -> {
            if (watches.values().stream().allMatch(watch -> watch.advance(asked.get(watch), revision))) {
                isProgressPending = false;
                call.send(WatchResponse.newBuilder()
                        .setHeader(store.header(revision))
                        .setWatchId(NO_WATCH)
                        .build());
                call.whenReady(this::requestProgress);
            } else {
                call.loop().schedule(() -> call.run(this::retryProgress), PROGRESS_RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void retryProgress() {
        isProgressPending = false;
        wantsProgress = true;
        requestProgress();
    }

    private void notifyIdleWatches() {
        Map<ClientWatch, Object> asked = subscriptions();
        asked.keySet().removeIf(watch -> !watch.takeIdle());
        if (!asked.isEmpty() && call.isReady()) {
            call.await(
                    store.database().watchProgress(),
                    revision -> asked.forEach((watch, subscription) -> {
                        if (watch.advance(subscription, revision)) {
                            call.send(WatchResponse.newBuilder()
                                    .setHeader(store.header(revision))
                                    .setWatchId(watch.id())
                                    .build());
                        }
                    }));
        }
    }

    private Map<ClientWatch, Object> subscriptions() {
        Map<ClientWatch, Object> all = new LinkedHashMap<>();
        watches.values().forEach(watch -> all.put(watch, watch.subscription()));
        return all;
    }
}
