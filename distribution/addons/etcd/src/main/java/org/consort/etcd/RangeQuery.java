package org.consort.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.consort.database.KeyRange;
import org.consort.database.RangeResult;
import org.consort.database.Row;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RangeResponse;
import org.consort.etcd.proto.ResponseHeader;
import org.consort.internal.ComputedList;

/** A range request. It determines which rows to fetch, and how to filter, sort and limit them. */
final class RangeQuery {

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

    /** Returns the revision to read at, or 0 for the current revision. */
    long revision() {
        return Math.max(0, request.getRevision());
    }

    /** Returns how many rows, taken in key order, must be fetched for {@link #response}. */
    int rowsToFetch() {
        if (request.getCountOnly()) {
            return 0;
        }
        return isFiltered() || isSorted() ? Integer.MAX_VALUE : limit();
    }

    Response<RangeResponse> response(RangeResult found, ResponseHeader header) {
        List<Row> rows = isFiltered() || isSorted() ? select(found.rows()) : found.rows();
        RangeResponse head = RangeResponse.newBuilder()
                .setHeader(header)
                .setCount(found.count())
                .setMore(!request.getCountOnly() && (isFiltered() ? rows.size() : found.count()) > limit())
                .build();
        return new Response<>(
                head,
                RangeResponse.KVS_FIELD_NUMBER,
                ComputedList.map(
                        rows.subList(0, Math.min(rows.size(), limit())),
                        row -> Response.of(
                                request.getKeysOnly() ? Rows.withoutValue(row).build() : Rows.keyValue(row))));
    }

    /**
     * Filters and sorts the rows. It works on their indexes, because a long list computes its rows on demand, and the
     * rows may not all fit into memory at once.
     */
    private List<Row> select(List<Row> rows) {
        IntStream passing = IntStream.range(0, rows.size()).filter(index -> passesFilters(rows.get(index)));
        if (isSorted()) {
            Comparator<Row> order =
                    request.getSortOrder() == RangeRequest.SortOrder.DESCEND ? order().reversed() : order();
            passing = passing.boxed()
                    .sorted(Comparator.comparing(rows::get, order))
                    .mapToInt(index -> index);
        }
        int[] indexes = passing.toArray();
        return ComputedList.of(indexes.length, index -> rows.get(indexes[index]));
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
