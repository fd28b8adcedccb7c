package org.consort.benchmarks.features;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Collectors;
import org.consort.benchmarks.EtcdRequests;

/** etcd's JSON API as Consort serves it, and Consort's own HTTP API. The peer of both is etcd's JSON gateway. */
final class HttpRows {

    private static final String GATEWAY = "etcd's JSON gateway";

    /** The table that holds the keys of etcd's API. */
    private static final String TABLE = "/v1/groups/main/tables/etcd";

    /** The most rows that Consort returns in one response. */
    private static final int PAGE_LIMIT = 1000;

    private final int valueBytes;

    private HttpRows(int valueBytes) {
        this.valueBytes = valueBytes;
    }

    static void addTo(RowList rows) {
        HttpRows http = new HttpRows(rows.sizes().smallBytes());
        Input value = Input.bytes(http.valueBytes);
        Input keys = Input.touched("%d keys", Math.min(PAGE_LIMIT, rows.sizes().batch()));
        Side get = Store.etcd(GATEWAY, HttpRows::gatewayGet);
        Side put = Store.etcd(GATEWAY, HttpRows::gatewayPut);
        Side range = Store.etcd(GATEWAY, http::gatewayRange);
        rows.manyAndOne("etcd.json.get", value, Store.consort(HttpRows::gatewayGet), get);
        rows.one("etcd.json.range", keys, Store.consort(http::gatewayRange), range);
        rows.manyAndOne("http.get", value, Store.consort(HttpRows::get), get);
        rows.manyAndOne("http.put", value, Store.consort(HttpRows::put), put);
        rows.manyAndOne("http.message", value, Store.consort(HttpRows::message), put);
        rows.one("http.scan", keys.nearLimit(), Store.consort(http::scan), range);
        rows.one(
                "http.metrics",
                Input.fixed("all metrics"),
                Store.consort((store, trial) -> HttpConnection.repeat(trial, store::httpPort, "GET /metrics", "")),
                Store.etcd(
                        "etcd", (store, trial) -> HttpConnection.repeat(trial, store::clientPort, "GET /metrics", "")));
    }

    private static Operation get(Store store, Trial trial) throws IOException {
        return HttpConnection.repeat(
                trial, store::httpPort, "GET " + TABLE + "/row?key=" + store.newKey(trial, trial.size()), "");
    }

    private static Operation put(Store store, Trial trial) throws IOException {
        return HttpConnection.repeat(
                trial,
                store::httpPort,
                "PUT " + TABLE + "/row?key=" + store.newKey(trial, 1),
                "v".repeat(trial.size()));
    }

    private static Operation message(Store store, Trial trial) throws IOException {
        return HttpConnection.repeat(trial, store::httpPort, "POST /v1/groups/main/messages", "v".repeat(trial.size()));
    }

    private Operation scan(Store store, Trial trial) throws Exception {
        String query = "?prefix=" + store.filledPrefix(trial, valueBytes) + "&limit=" + trial.size();
        return HttpConnection.repeat(trial, store::httpPort, "GET " + TABLE + "/rows" + query, "");
    }

    private static Operation gatewayGet(Store store, Trial trial) throws IOException {
        return gateway(store, trial, "range", Map.of("key", store.newKey(trial, trial.size())));
    }

    private static Operation gatewayPut(Store store, Trial trial) throws IOException {
        return gateway(store, trial, "put", Map.of("key", trial.newName(), "value", "v".repeat(trial.size())));
    }

    private Operation gatewayRange(Store store, Trial trial) throws Exception {
        String prefix = store.filledPrefix(trial, valueBytes);
        return gateway(store, trial, "range", Map.of("key", prefix, "range_end", EtcdRequests.endOf(prefix)));
    }

    /** Repeats a request whose fields all hold bytes, which the gateway expects in Base64. */
    private static Operation gateway(Store store, Trial trial, String method, Map<String, String> fields)
            throws IOException {
        String body = fields.entrySet().stream()
                .map(field -> "\"%s\":\"%s\""
                        .formatted(
                                field.getKey(),
                                Base64.getEncoder()
                                        .encodeToString(field.getValue().getBytes(StandardCharsets.UTF_8))))
                .collect(Collectors.joining(",", "{", "}"));
        return HttpConnection.repeat(trial, store::clientPort, "POST /v3/kv/" + method, body);
    }
}
