package org.consort.benchmarks.features;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.consort.benchmarks.Options;

/**
 * The configuration of Consort's group. JGroups and jgroups-raft get the configuration that is closest to it.
 *
 * @param options the options that {@link ConsortSettings} reads, and {@code protocol} and {@code members}
 */
record Stack(int members, Options options) {

    static Stack of(Options options) {
        return new Stack(options.number("members", 3, 2, 9), options);
    }

    /** Returns this stack with some options, given as {@code key=value}, added or replaced. */
    Stack with(String... words) {
        Map<String, String> all = new LinkedHashMap<>(options.words());
        all.putAll(Options.of(List.of(words)).words());
        return of(new Options(all));
    }

    String protocol() {
        return options.text("protocol", isDurable() ? "quorum" : "ring");
    }

    boolean isDurable() {
        return options.text("quorum.storage", "memory").equals("durable");
    }

    /** Returns the options of {@link JGroupsAdapter} and {@link JGroupsRaftAdapter}. */
    Options jgroupsOptions() {
        // Callers wait for the leader's answer, so the followers need not learn of each commit at once.
        return Options.of(List.of(
                "transport=" + jgroupsTransport(), "log=" + (isDurable() ? "fsync" : "memory"), "commits=false"));
    }

    /** Returns the name of JGroups or jgroups-raft, followed by its transport unless that is plain TCP. */
    String overJGroupsTransport(String product) {
        String transport = jgroupsTransport();
        return transport.equals("tcp") ? product : product + " over " + transport.toUpperCase(Locale.ROOT);
    }

    private String jgroupsTransport() {
        if (options.text("transport", "tcp").equals("aeron")) {
            return "udp";
        }
        return options.text("security", "none").equals("none") ? "tcp" : "tls";
    }
}
