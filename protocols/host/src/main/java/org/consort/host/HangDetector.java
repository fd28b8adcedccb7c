package org.consort.host;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Group.Condition;
import org.consort.Group.State;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.modules.ProtocolGuard;
import org.consort.spi.protocol.ProtocolFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watchdog of one member: reports a protocol that blocks the group's thread, and then gives up that thread. One
 * thread checks, and any may read.
 */
final class HangDetector {

    private static final Logger LOG = LoggerFactory.getLogger(HangDetector.class);

    static final long INTERVAL_NANOS = 1_000_000_000L;

    /** Samples are counted instead of time, because the whole process may have been paused. */
    private static final int REPORT_SAMPLES = 3;

    private final String group;
    private final long abandonSamples;
    private int samples;
    private Optional<ProtocolFactory> stuck = Optional.empty();
    private boolean isAbandoned;
    private volatile Optional<String> hang = Optional.empty();

    HangDetector(String group, long suspicionNanos) {
        this.group = group;
        this.abandonSamples = Math.max(2 * REPORT_SAMPLES, suspicionNanos / INTERVAL_NANOS);
    }

    /** Takes one sample. */
    void check(ProtocolGuard guard, Supplier<StackTraceElement[]> threadStack, Consumer<ProtocolFactory> abandon) {
        if (samples < abandonSamples) {
            stuck = guard.sample();
        }
        if (stuck.isEmpty()) {
            samples = 0;
            hang = Optional.empty();
        } else if (++samples == REPORT_SAMPLES) {
            report(threadStack.get());
        } else if (samples >= abandonSamples && !isAbandoned && guard.fence()) {
            isAbandoned = true;
            try {
                abandon.accept(stuck.get());
            } catch (UnsupportedOperationException e) {
                hang = hang.map(why -> why + "; " + e.getMessage()
                        + ". If another member is running, or the group is durable, restart this node");
                LOG.error("CONSORT-H121 group={} {}", group, hang.orElseThrow());
            }
        }
    }

    private void report(StackTraceElement[] stack) {
        String place = Stream.of(stack)
                .filter(frame -> !frame.getClassName().matches("(java|jdk|sun)\\..*"))
                .findFirst()
                .map(frame -> ", at " + frame)
                .orElse("");
        String why = "the group's thread hangs in " + InstalledProtocol.describe(stuck.orElseThrow()) + place;
        Throwable trace = new Throwable("the stack of the group's thread");
        trace.setStackTrace(stack);
        LOG.error("CONSORT-H121 group={} {}", group, why, trace);
        hang = Optional.of(why);
    }

    /** The message for operators, while the thread hangs. */
    Optional<String> hang() {
        return hang;
    }

    /** Corrects the state that the group's thread reported last. */
    State correct(State reported) {
        return reported == State.ACTIVE && hang.isPresent() ? State.BLOCKED : reported;
    }

    /** Corrects the status that the group's thread reported last. */
    Group.Status correct(Group.Status reported) {
        return hang.map(why -> reported.withState(
                        correct(reported.state()),
                        List.of(
                                new Condition(Condition.Kind.UNAVAILABLE, why),
                                new Condition(Condition.Kind.PROTOCOL_FAILED, why))))
                .orElse(reported);
    }
}
