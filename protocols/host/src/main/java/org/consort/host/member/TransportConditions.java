package org.consort.host.member;

import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.consort.Group.Condition;
import org.consort.Statistics;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.kernel.context.MemberContext;
import org.consort.spi.transport.Transport;

/** Shows the state of the transports' certificates in the group's status and statistics. */
final class TransportConditions {

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MemberContext context;
    private final Map<Condition.Kind, Conditions.Source> sources = new EnumMap<>(Condition.Kind.class);
    private long dueNanos = Long.MIN_VALUE;
    private volatile String validUntil = "";

    TransportConditions(MemberContext context) {
        this.context = context;
    }

    /** Asks the transports, unless they were asked in the last second. Runs on the group's thread. */
    void check() {
        if (context.now() < dueNanos) {
            return;
        }
        dueNanos = context.now() + PERIOD_NANOS;
        Collection<Transport> transports = context.modules().nodeTransports();
        List<Condition> found =
                transports.stream().flatMap(each -> each.conditions().stream()).toList();
        found.forEach(each -> sources.computeIfAbsent(each.kind(), context.conditions()::source));
        sources.forEach((kind, source) -> source.set(found.stream()
                .filter(each -> each.kind() == kind)
                .map(Condition::message)
                .collect(Collectors.joining("; "))));
        validUntil = transports.stream()
                .filter(Transport::verifiesNames)
                .map(each -> each.statistics().number("tls.expiry.seconds", 0))
                .filter(seconds -> seconds > 0)
                .min(Long::compare)
                .map(seconds -> Instant.ofEpochSecond(seconds).toString())
                .orElse("");
    }

    /** Adds the time at which the first certificate expires, if there is one. May be called on any thread. */
    void describe(Statistics.Builder into) {
        String until = validUntil;
        if (!until.isEmpty()) {
            into.put("tls.valid.until", until);
        }
    }
}
