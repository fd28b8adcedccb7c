package org.consort.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.consort.database.KeyRange;
import org.consort.database.RangeResult;
import org.consort.database.Row;
import org.consort.etcd.proto.KeyValue;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RangeResponse;
import org.consort.etcd.proto.ResponseHeader;
import org.consort.spi.MemoryShare;

/** A range request: which rows to fetch, and how to filter, sort and cut them. */
final class RangeQuery {

    /** A response is in memory several times while it is sent. */
    private static final long RESPONSE_BYTES =
            Math.min(1 << 30, MemoryShare.ETCD_RESPONSE.of(Runtime.getRuntime().maxMemory()));

    private final RangeRequest request;
    private final KeyRange range;

    RangeQuery(RangeRequest request) {
        this.request = request;
        this.range = Rows.range(request.getKey(), request.getRangeEnd());
        EtcdError.INVALID_SORT_OPTION.throwIf(request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED);
    }

    KeyRange range() {
        return range;
    }

    /** 0 for the current revision. */
    long revision() {
        return Math.max(0, request.getRevision());
    }

    /** How many rows {@link #response} needs, in key order. */
    int rowsToFetch() {
        if (request.getCountOnly()) {
            return 0;
        }
        return isFiltered() || isSorted() ? Integer.MAX_VALUE : limit();
    }

    RangeResponse response(RangeResult found, ResponseHeader header) {
        RangeResponse.Builder response =
                RangeResponse.newBuilder().setHeader(header).setCount(found.count());
        List<Row> rows = new ArrayList<>(found.rows());
        rows.removeIf(row -> !passesFilters(row));
        if (isSorted()) {
            rows.sort(request.getSortOrder() == RangeRequest.SortOrder.DESCEND ? order().reversed() : order());
        }
        response.setMore(!request.getCountOnly() && (isFiltered() ? rows.size() : found.count()) > limit());
        long bytes = 0;
        for (Row row : rows.subList(0, Math.min(rows.size(), limit()))) {
            KeyValue pair = request.getKeysOnly() ? Rows.withoutValue(row).build() : Rows.keyValue(row);
            response.addKvs(pair);
            bytes += pair.getSerializedSize();
        }
        if (bytes > RESPONSE_BYTES) {
            throw EtcdError.own(
                    Status.RESOURCE_EXHAUSTED,
                    "the response would have " + bytes + " bytes, but this node allows " + RESPONSE_BYTES
                            + ": set a limit, and read the range in parts");
        }
        return response.build();
    }

    private int limit() {
        return request.getLimit() <= 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, request.getLimit());
    }

    private boolean isFiltered() {
        return (request.getMinModRevision()
                        | request.getMaxModRevision()
                        | request.getMinCreateRevision()
                        | request.getMaxCreateRevision())
                != 0;
    }

    private boolean isSorted() {
        return request.getSortTarget() != RangeRequest.SortTarget.KEY
                || request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
    }

    private boolean passesFilters(Row row) {
        return isBetween(row.revision(), request.getMinModRevision(), request.getMaxModRevision())
                && isBetween(row.createRevision(), request.getMinCreateRevision(), request.getMaxCreateRevision());
    }

    private static boolean isBetween(long revision, long min, long max) {
        return revision >= min && (max == 0 || revision <= max);
    }

    private Comparator<Row> order() {
        return switch (request.getSortTarget()) {
            case VERSION -> Comparator.comparingLong(Row::version);
            case CREATE -> Comparator.comparingLong(Row::createRevision);
            case MOD -> Comparator.comparingLong(Row::revision);
            case VALUE ->
                Comparator.comparing(
                        row -> UnsafeByteOperations.unsafeWrap(row.value()),
                        ByteString.unsignedLexicographicalComparator());
            default -> Comparator.comparing(Row::key);
        };
    }
}
