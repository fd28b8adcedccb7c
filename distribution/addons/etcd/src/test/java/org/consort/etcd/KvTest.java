package org.consort.etcd;

import static org.consort.etcd.TestClient.assertFails;
import static org.consort.etcd.TestClient.bytes;
import static org.consort.etcd.TestClient.putOf;
import static org.consort.etcd.TestClient.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.stream.IntStream;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.etcd.proto.Compare;
import org.consort.etcd.proto.DeleteRangeRequest;
import org.consort.etcd.proto.KeyValue;
import org.consort.etcd.proto.PutResponse;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RangeResponse;
import org.consort.etcd.proto.RequestOp;
import org.consort.etcd.proto.TxnRequest;
import org.consort.etcd.proto.TxnResponse;
import org.consort.etcd.proto.WatchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KvTest extends ThreeServers {

    @Test
    void concurrent_writers_of_one_key_are_never_rejected() {
        List<TestClient.Exchange<PutResponse>> puts = IntStream.range(0, 600)
                .mapToObj(i -> clients.get(i % 3)
                        .open("etcdserverpb.KV/Put", PutResponse.getDefaultInstance())
                        .send(putOf("hot", "v" + i))
                        .halfClose())
                .toList();

        assertEquals(
                600,
                puts.stream()
                        .map(put -> put.next().getHeader().getRevision())
                        .distinct()
                        .count());
        assertEquals(600, b.range(rangeOf("hot", "")).getKvs(0).getVersion());
    }

    @Test
    void java_and_etcd_clients_share_rows_and_revisions() {
        long written = a.put("k", "from etcd");
        Row row = database().read("etcd", Key.of("k")).join().orElseThrow();
        assertEquals(List.of("from etcd", written), List.of(row.text(), row.revision()));

        long again = database().put("etcd", Key.of("k"), new byte[] {7}).join();

        KeyValue expected = KeyValue.newBuilder()
                .setKey(bytes("k"))
                .setValue(bytes("\7"))
                .setCreateRevision(written)
                .setModRevision(again)
                .setVersion(2)
                .build();
        assertEquals(List.of(expected), b.range(rangeOf("k", "")).getKvsList());
    }

    @Test
    void ranges_are_filtered_and_sorted_before_the_limit_is_applied() {
        a.put("c", "1");
        long second = a.put("a", "3");
        a.put("b", "2");

        RangeResponse page = b.range(rangeOf("a", "\0").setLimit(2));
        assertEquals(List.of(2, 3L, true), List.of(page.getKvsCount(), page.getCount(), page.getMore()));
        assertEquals(
                List.of("c"),
                b.keys(rangeOf("a", "z")
                        .setSortTarget(RangeRequest.SortTarget.CREATE)
                        .setLimit(1)));
        assertEquals(
                List.of("b", "a"),
                b.keys(rangeOf("a", "z").setMinModRevision(second).setSortOrder(RangeRequest.SortOrder.DESCEND)));
        assertEquals(List.of("a", "c"), b.keys(rangeOf("a", "z").setRevision(second)));
        assertEquals(List.of(), b.keys(rangeOf("z", "a")));
    }

    @Test
    void a_transaction_that_writes_nothing_reports_a_revision_that_can_be_read() {
        a.put("k", "v");
        Compare.Builder isAbsent = Compare.newBuilder().setKey(bytes("k")).setTarget(Compare.Target.CREATE);

        TxnResponse response = a.txn(TxnRequest.newBuilder()
                .addCompare(isAbsent)
                .addSuccess(put("k"))
                .addFailure(RequestOp.newBuilder().setRequestRange(rangeOf("k", ""))));

        assertFalse(response.getSucceeded());
        assertEquals(
                response.getResponses(0).getResponseRange().getKvsList(),
                b.range(rangeOf("k", "").setRevision(response.getHeader().getRevision()))
                        .getKvsList());
    }

    @Test
    void transaction_that_could_write_a_key_twice_is_rejected() {
        RequestOp.Builder either = RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder().addSuccess(put("k")).addFailure(put("k")));
        RequestOp.Builder delete = RequestOp.newBuilder()
                .setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("z")));

        assertTrue(a.txn(TxnRequest.newBuilder().addSuccess(either)).getSucceeded());
        assertFails(
                EtcdError.DUPLICATE_KEY,
                () -> a.txn(TxnRequest.newBuilder().addSuccess(put("k")).addSuccess(either)));
        assertFails(
                EtcdError.DUPLICATE_KEY,
                () -> a.txn(TxnRequest.newBuilder().addFailure(either).addFailure(delete)));
    }

    @Test
    void invalid_and_oversized_requests_fail_with_the_same_errors_as_in_etcd() {
        a.put("large", "x".repeat(Routes.REQUEST_BYTES - 100));
        TxnRequest.Builder many = TxnRequest.newBuilder();
        IntStream.rangeClosed(0, 128).forEach(i -> many.addSuccess(put("k" + i)));

        assertFails(EtcdError.REQUEST_TOO_LARGE, () -> a.put("k", "x".repeat(Routes.REQUEST_BYTES)));
        assertFails(EtcdError.TOO_MANY_OPERATIONS, () -> a.txn(many));
        assertFails(EtcdError.EMPTY_KEY, () -> a.put("", "v"));
        assertFails(EtcdError.KEY_NOT_FOUND, () -> a.put(putOf("k", "").setIgnoreValue(true)));
        assertFails(EtcdError.LEASE_NOT_FOUND, () -> a.put(putOf("k", "v").setLease(7)));
        assertTrue(assertThrows(StatusRuntimeException.class, () -> a.put("k".repeat(8193), "v"))
                .getMessage()
                .contains("limit of 8192"));
        database().setQuota("etcd", 1).join();
        assertFails(EtcdError.NO_SPACE, () -> a.put("k", "v"));
    }

    @Test
    void compacted_revision_stays_readable_but_earlier_revisions_do_not() {
        long first = a.put("k", "1");
        long second = a.put("k", "2");
        long last = a.put("k", "3");

        a.compact(second);

        assertEquals(
                bytes("2"),
                b.range(rangeOf("k", "").setRevision(second)).getKvs(0).getValue());
        assertFails(EtcdError.COMPACTED, () -> b.range(rangeOf("k", "").setRevision(first)));
        assertFails(EtcdError.COMPACTED, () -> b.compact(second));
        assertFails(EtcdError.FUTURE_REVISION, () -> b.range(rangeOf("k", "").setRevision(last + 1000)));
    }

    @Test
    @Tag("full")
    void partitioned_member_serves_only_serializable_reads() {
        a.put("k", "old");
        b.range(rangeOf("k", ""));
        TestClient.Exchange<WatchResponse> watch = b.with("hasleader", "true").watchStream();
        b.with("hasleader", "false");

        consort.cut("b");
        consort.awaitView("a", "c");
        a.put("k", "new");

        assertEquals(
                bytes("old"),
                b.range(rangeOf("k", "").setSerializable(true)).getKvs(0).getValue());
        assertEquals(
                Status.Code.UNAVAILABLE,
                assertThrows(StatusRuntimeException.class, () -> b.range(rangeOf("k", "")))
                        .getStatus()
                        .getCode());
        assertFails(EtcdError.NO_LEADER, watch::next);
    }

    @Test
    void configuration_warning_recommends_durable_storage_if_the_group_has_no_durable_log() {
        assertTrue(EtcdServer.configurationWarning(consort.group("a")).contains("quorum.storage = durable"));
    }

    private static RequestOp.Builder put(String key) {
        return RequestOp.newBuilder().setRequestPut(putOf(key, "v"));
    }
}
