package org.consort.etcd;

import java.util.Optional;
import org.consort.Group;
import org.consort.database.TableInfo;

/**
 * Renders metrics in Prometheus's text format: the etcd metrics that have the same meaning in Consort, and the metrics
 * of the TLS certificate. All other metrics are served on the node's HTTP port.
 */
record MetricsPage(Store store, Optional<TlsFiles> tls) {

    static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /**
     * Returns the metrics page, without contacting any other node. Throws an etcd error if a token is required and the
     * client has not presented a valid one.
     */
    String text(Credentials client) {
        store.checkTokenOfFile(client);
        Group group = store.group();
        var leader = group.status().leader().filter(any -> group.state() == Group.State.ACTIVE && !store.isJoining());
        StringBuilder page = new StringBuilder()
                .append(gauge("etcd_server_has_leader", "Whether a leader exists.", leader.isPresent() ? 1 : 0))
                .append(gauge(
                        "etcd_server_is_leader",
                        "Whether this node is the leader.",
                        leader.equals(Optional.of(group.self())) ? 1 : 0));
        if (!store.isJoining() && !store.hasLeft()) {
            Optional<TableInfo> table =
                    Optional.ofNullable(store.database().tables().get(store.table()));
            long bytes = table.map(TableInfo::bytes).orElse(0L);
            page.append(gauge(
                            "etcd_server_is_learner",
                            "Whether this node has no vote.",
                            ClusterService.isLearner(store) ? 1 : 0))
                    .append(gauge("etcd_mvcc_db_total_size_in_bytes", "The size of the table.", bytes))
                    .append(gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "The size of the table.", bytes))
                    .append(gauge(
                            "etcd_debugging_mvcc_keys_total",
                            "The number of keys.",
                            table.map(TableInfo::rows).orElse(0L)))
                    .append(gauge(
                            "etcd_debugging_mvcc_current_revision",
                            "The current revision.",
                            store.database().revision()))
                    .append(gauge(
                            "etcd_debugging_mvcc_compact_revision", "The oldest revision.", store.compactRevision()));
        }
        tls.ifPresent(files -> page.append(gauge(
                        "consort_etcd_tls_expiry_timestamp_seconds",
                        "When the certificate in use expires.",
                        files.expiry().getEpochSecond()))
                .append(gauge(
                        "consort_etcd_tls_reload_failed",
                        "Whether the TLS files have changed, but can't be used.",
                        files.hasError() ? 1 : 0)));
        return page.toString();
    }

    private static String gauge(String name, String help, long value) {
        return "# HELP " + name + " " + help + "\n# TYPE " + name + " gauge\n" + name + " " + value + "\n";
    }
}
