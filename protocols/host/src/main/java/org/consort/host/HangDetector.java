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
import org.consort.internal.PlainTextLogger;
import org.consort.spi.protocol.ProtocolFactory;
import org.slf4j.Logger;

/**
 * The watchdog of one member. It samples the group's thread once a second and reports a protocol that blocks the
 * thread. If the protocol stays blocked, the watchdog abandons the thread. Only one thread may take samples, but any
 * thread may read the result.
 */
final class HangDetector {

    private static final Logger LOG = PlainTextLogger.of(HangDetector.class);

    static final long INTERVAL_NANOS = 1_000_000_000L;

    /**
     * The number of consecutive blocked samples after which a hang is reported. Samples are counted instead of elapsed
     * time, because the whole process may have been paused.
     */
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

    /**
     * Samples whether the group's thread is stuck in a protocol call. After enough consecutive samples, reports the
     * hang, and later abandons the thread.
     */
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

    /** Returns a description of the hang for operators, or empty if the group's thread does not hang. */
    Optional<String> hang() {
        return hang;
    }

    /**
     * Returns the state that the group's thread reported last, but {@code BLOCKED} instead of {@code ACTIVE} while that
     * thread hangs.
     */
    State correct(State reported) {
        return reported == State.ACTIVE && hang.isPresent() ? State.BLOCKED : reported;
    }

    /**
     * Returns the status that the group's thread reported last. While that thread hangs, the state and the conditions
     * are adjusted to show the hang.
     */
    Group.Status correct(Group.Status reported) {
        return hang.map(why -> reported.withState(
                        correct(reported.state()),
                        List.of(
                                new Condition(Condition.Kind.UNAVAILABLE, why),
                                new Condition(Condition.Kind.PROTOCOL_FAILED, why))))
                .orElse(reported);
    }
}
