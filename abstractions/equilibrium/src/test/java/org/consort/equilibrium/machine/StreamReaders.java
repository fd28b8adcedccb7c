package org.consort.equilibrium.machine;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Registration;
import org.consort.equilibrium.Agreement;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;

/** Several nodes read one long stream, and delete together what all of them have read. */
final class StreamReaders {

    private final String node;
    private final Agreement<Map<String, Long>> read;
    private final Agreement<Double> pace;

    StreamReaders(Equilibrium equilibrium, String node) {
        this.node = node;
        this.read = equilibrium.agreement("read", new MaxMap());
        this.pace = equilibrium.agreement("pace", new Average(0.5));
    }

    /** Opens both agreements. Every node may call this: opening one again has no effect. */
    CompletableFuture<Long> open() {
        return read.open().thenCombine(pace.open(), (first, second) -> second);
    }

    /** Call this after each record, if you like: it writes nothing to the log. */
    void hasRead(long record, double recordsPerSecond) {
        read.propose(Map.of(node, record));
        pace.propose(recordsPerSecond);
    }

    /** The average speed of the readers, as this node knows it: for a chart, or to find out whether this node is slow. */
    double pace() {
        return pace.status().map(AgreementStatus::value).orElse(0.0);
    }

    /** Calls back when all nodes know how far each of them is. */
    Registration whenAllKnow(Runnable then) {
        return read.onSettled(0, standing -> then.run());
    }

    /** Commits the group to the positions of its readers. Returns the smallest one: no node reads a record before it again. */
    CompletableFuture<Long> trim() {
        return read.freeze().thenApply(all -> Collections.min(all.values()));
    }
}
