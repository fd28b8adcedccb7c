/**
 * Serves a table of the database to clients of etcd's v3 API, over gRPC and JSON. Start with
 * {@link org.consort.etcd.EtcdServer}.
 *
 * <p>{@code PortSharing} passes each connection to {@code GrpcMethods} or {@code JsonGateway}. Both turn a request into
 * a {@code Call} of one of the {@code Routes}, which the services implement on the {@code Store}. One event loop runs
 * all connections and calls.
 *
 * <p>{@code ClientWatch} pauses the watch of a slow client. This package only translates transactions and leases: the
 * database evaluates branches in its {@code TransactionExecutor}, and expires leases in its {@code RowStore}.
 */
@NullMarked
package org.consort.etcd;

import org.jspecify.annotations.NullMarked;
