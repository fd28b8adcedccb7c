package org.consort.benchmarks.features;

import java.util.List;
import org.consort.benchmarks.EtcdRequests;
import org.consort.benchmarks.NodeHomes;
import org.consort.processes.Program;

/** The command line, beside {@code etcdctl}. The processor time is that of the command. */
final class CommandRows {

    private static final String KEY = "command";

    private CommandRows() {}

    static void addTo(RowList rows) {
        add(rows, "status", List.of("status"), List.of("endpoint", "status"));
        add(rows, "db get", List.of("db", "get", "etcd", KEY), List.of("get", KEY));
        add(rows, "db put", List.of("db", "put", "etcd", KEY, "v"), List.of("put", KEY, "v"));
    }

    private static void add(RowList rows, String name, List<String> consortWords, List<String> etcdWords) {
        Side consort = new Side("Consort", trial -> {
            Store store = Store.ofConsort(trial);
            return repeat(store, trial, List.of(NodeHomes.script(), consortWords, "--home", store.home(0)));
        });
        Side etcdctl = new Side("etcdctl", trial -> {
            MissingProgramException.check("etcdctl", "etcd-client");
            Store store = Store.ofEtcd(trial);
            return repeat(store, trial, List.of("etcdctl", "--endpoints=127.0.0.1:" + store.clientPort(0), etcdWords));
        });
        rows.one("cli", Input.fixed(name), consort, etcdctl);
    }

    private static Meter repeat(Store store, Trial trial, List<Object> command) {
        store.call(0, "KV/Put", EtcdRequests.put(KEY, new byte[] {'v'}));
        return new Callers(
                (caller, round) -> Program.of(command).run().expect(0), trial, ProcessorTime::ofEndedChildren);
    }
}
