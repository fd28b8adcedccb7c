package org.consort.etcd;

import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.consort.database.CommitResult;
import org.consort.database.Comparison;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.RangeResult;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.etcd.proto.Compare;
import org.consort.etcd.proto.DeleteRangeRequest;
import org.consort.etcd.proto.DeleteRangeResponse;
import org.consort.etcd.proto.PutRequest;
import org.consort.etcd.proto.PutResponse;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RangeResponse;
import org.consort.etcd.proto.RequestOp;
import org.consort.etcd.proto.ResponseHeader;
import org.consort.etcd.proto.ResponseOp;
import org.consort.etcd.proto.TxnRequest;
import org.consort.etcd.proto.TxnResponse;
import org.consort.internal.ComputedList;

/**
 * Validates the operations of an etcd request, and translates them into the steps of a database transaction. Each
 * translating method returns a function that converts the results of those steps into the etcd response.
 */
final class TxnPlan {

    private final String table;
    private final Transaction.Builder steps = Transaction.builder();
    private final List<KeyRange> reads = new ArrayList<>();
    private final List<KeyRange> deletes = new ArrayList<>();
    private final Set<Key> puts = new HashSet<>();
    private final Set<Long> leases = new HashSet<>();

    /**
     * The results of the steps that were executed. Each response consumes its results from the iterators, in the order
     * of the steps.
     */
    record Results(
            ResponseHeader header,
            Iterator<Optional<Row>> rows,
            Iterator<Boolean> branches,
            Iterator<RangeResult> ranges) {

        Results(ResponseHeader header, CommitResult commit) {
            this(
                    header,
                    commit.rows().iterator(),
                    commit.branches().iterator(),
                    commit.ranges().iterator());
        }
    }

    TxnPlan(String table) {
        this.table = table;
    }

    Transaction.Builder steps() {
        return steps;
    }

    /** Returns the leases to which the plan may attach keys. */
    Set<Long> leases() {
        return leases;
    }

    /** Checks the client's permissions for all operations, including those in branches that will not be executed. */
    void authorize(Access access) {
        if (access.isRoot()) {
            return;
        }
        reads.forEach(access::checkRead);
        deletes.forEach(access::checkWrite);
        puts.forEach(key -> access.checkWrite(KeyRange.only(key)));
    }

    Function<Results, PutResponse> put(PutRequest request) {
        Key key = Rows.key(request.getKey());
        EtcdError.VALUE_PROVIDED.throwIf(
                request.getIgnoreValue() && !request.getValue().isEmpty());
        EtcdError.LEASE_PROVIDED.throwIf(request.getIgnoreLease() && request.getLease() != 0);
        addPut(key);
        if (request.getLease() != 0) {
            leases.add(request.getLease());
        }
        if (request.getPrevKv()) {
            reads.add(KeyRange.only(key));
            steps.get(table, key);
        }
        byte[] value = request.getValue().toByteArray();
        if (request.getIgnoreValue() || request.getIgnoreLease()) {
            steps.update(
                    table,
                    key,
                    request.getIgnoreValue() ? Optional.empty() : Optional.of(value),
                    request.getIgnoreLease() ? OptionalLong.empty() : OptionalLong.of(request.getLease()));
        } else {
            steps.putWithLease(table, key, value, request.getLease());
        }
        return results -> putResponse(request.getPrevKv() ? results.rows().next() : Optional.empty(), results.header());
    }

    private static PutResponse putResponse(Optional<Row> previous, ResponseHeader header) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
        previous.map(Rows::keyValue).ifPresent(response::setPrevKv);
        return response.build();
    }

    Function<Results, Response<DeleteRangeResponse>> delete(DeleteRangeRequest request) {
        KeyRange range = Rows.range(request.getKey(), request.getRangeEnd());
        addDelete(range);
        if (request.getPrevKv()) {
            reads.add(range);
            steps.scan(table, range, Integer.MAX_VALUE);
        }
        steps.delete(table, range);
        return results -> {
            List<Row> previous = request.getPrevKv() ? results.ranges().next().rows() : List.of();
            return new Response<>(
                    DeleteRangeResponse.newBuilder()
                            .setHeader(results.header())
                            .setDeleted(results.ranges().next().count())
                            .build(),
                    DeleteRangeResponse.PREV_KVS_FIELD_NUMBER,
                    ComputedList.map(previous, row -> Response.of(Rows.keyValue(row))));
        };
    }

    private Function<Results, Response<RangeResponse>> range(RangeRequest request) {
        RangeQuery query = new RangeQuery(request);
        reads.add(query.range());
        steps.scanAt(query.revision(), table, query.range(), query.rowsToFetch());
        return results -> query.response(results.ranges().next(), results.header());
    }

    /**
     * Translates an etcd transaction into a branch step.
     *
     * @param limit the maximum length of each list of comparisons or operations. For nested transactions, the limit is
     *     reduced by the length of this transaction's longest list
     */
    Function<Results, Response<TxnResponse>> txn(TxnRequest request, int limit) {
        int left = limit
                - Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        EtcdError.TOO_MANY_OPERATIONS.throwIf(left < 0);
        TxnPlan then = new TxnPlan(table);
        TxnPlan otherwise = new TxnPlan(table);
        List<Comparison> conditions =
                request.getCompareList().stream().map(this::comparison).toList();
        var success = request.getSuccessList().stream()
                .map(op -> then.operation(op, left))
                .toList();
        var failure = request.getFailureList().stream()
                .map(op -> otherwise.operation(op, left))
                .toList();
        addAlternatives(then, otherwise);
        steps.branch(conditions, then.steps, otherwise.steps);
        return results -> {
            boolean succeeded = results.branches().next();
            return new Response<>(
                    TxnResponse.newBuilder()
                            .setHeader(results.header())
                            .setSucceeded(succeeded)
                            .build(),
                    TxnResponse.RESPONSES_FIELD_NUMBER,
                    (succeeded ? success : failure)
                            .stream().map(operation -> operation.apply(results)).toList());
        };
    }

    private Function<Results, Response<ResponseOp>> operation(RequestOp op, int limit) {
        // The response of an operation has the same protobuf field number as its request.
        int field = op.getRequestCase().getNumber();
        Function<Response<?>, Response<ResponseOp>> wrap =
                inner -> new Response<>(ResponseOp.getDefaultInstance(), field, List.of(inner));
        return switch (op.getRequestCase()) {
            case REQUEST_RANGE -> range(op.getRequestRange()).andThen(wrap);
            case REQUEST_PUT -> put(op.getRequestPut()).andThen(put -> wrap.apply(Response.of(put)));
            case REQUEST_DELETE_RANGE -> delete(op.getRequestDeleteRange()).andThen(wrap);
            case REQUEST_TXN -> txn(op.getRequestTxn(), limit).andThen(wrap);
            case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
        };
    }

    private Comparison comparison(Compare compare) {
        KeyRange range = Rows.range(compare.getKey(), compare.getRangeEnd());
        reads.add(range);
        Comparison.Builder rows = Comparison.of(table, range);
        Comparison.Operator operator = switch (compare.getResult()) {
            case EQUAL -> Comparison.Operator.EQUAL;
            case NOT_EQUAL -> Comparison.Operator.NOT_EQUAL;
            case LESS -> Comparison.Operator.LESS;
            case GREATER -> Comparison.Operator.GREATER;
            case UNRECOGNIZED -> throw EtcdError.own(Status.INVALID_ARGUMENT, "a comparison has an unknown result");
        };
        return switch (compare.getTarget()) {
            case VERSION -> rows.version(operator, compare.getVersion());
            case CREATE -> rows.createRevision(operator, compare.getCreateRevision());
            case MOD -> rows.revision(operator, compare.getModRevision());
            case LEASE -> rows.lease(operator, compare.getLease());
            case VALUE -> rows.value(operator, compare.getValue().toByteArray());
            case UNRECOGNIZED -> throw EtcdError.own(Status.INVALID_ARGUMENT, "a comparison has an unknown target");
        };
    }

    // etcd rejects a request that puts a key twice, or that both puts and deletes a key.

    private void addPut(Key key) {
        checkPut(key);
        puts.add(key);
    }

    private void addDelete(KeyRange range) {
        checkDelete(range);
        deletes.add(range);
    }

    private void checkPut(Key key) {
        EtcdError.DUPLICATE_KEY.throwIf(puts.contains(key));
        for (KeyRange range : deletes) {
            EtcdError.DUPLICATE_KEY.throwIf(range.contains(key));
        }
    }

    private void checkDelete(KeyRange range) {
        EtcdError.DUPLICATE_KEY.throwIf(puts.stream().anyMatch(range::contains));
    }

    /**
     * Adds the operations of a transaction's two branches to this plan. Only one branch is executed, so both may write
     * the same keys.
     */
    private void addAlternatives(TxnPlan then, TxnPlan otherwise) {
        for (TxnPlan part : List.of(then, otherwise)) {
            part.puts.forEach(this::checkPut);
            part.deletes.forEach(this::checkDelete);
        }
        for (TxnPlan part : List.of(then, otherwise)) {
            puts.addAll(part.puts);
            deletes.addAll(part.deletes);
            reads.addAll(part.reads);
            leases.addAll(part.leases);
        }
        // Nesting can multiply the number of operations. This limit keeps the duplicate checks above cheap.
        EtcdError.TOO_MANY_OPERATIONS.throwIf(puts.size() + deletes.size() + reads.size() > Transaction.MAX_STEPS);
    }
}
