package org.consort.host;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.Group.Condition;
import org.consort.Group.State;
import org.consort.host.epochs.GuardedProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a protocol that blocks the group's thread, which then can't report anything itself. One other thread checks, and any thread may read. */
final class HangDetector {

    private static final Logger LOG = LoggerFactory.getLogger(HangDetector.class);

    static final long INTERVAL_NANOS = 1_000_000_000L;
    private static final Duration LIMIT = Duration.ofMillis(2_500);

    private final String group;
    private boolean wasInProtocol;
    private volatile Optional<String> hang = Optional.empty();

    HangDetector(String group) {
        this.group = group;
    }

    /** Takes one sample. It takes two in a row to report a hang, because the whole process may have been paused. */
    void check(Duration silence, Supplier<StackTraceElement[]> threadStack, Supplier<String> protocol) {
        StackTraceElement[] stack = silence.compareTo(LIMIT) < 0 ? new StackTraceElement[0] : threadStack.get();
        Optional<StackTraceElement> place = GuardedProtocol.locate(stack);
        if (place.isEmpty()) {
            clear();
        } else if (wasInProtocol && hang.isEmpty()) {
            String why = "the group's thread hangs in " + protocol.get() + ", at " + place.get()
                    + ". If another member still runs, or the group is durable, restart this node";
            Throwable trace = new Throwable("the stack of the group's thread");
            trace.setStackTrace(stack);
            LOG.error("CONSORT-H121 group={} {}", group, why, trace);
            hang = Optional.of(why);
        }
        wasInProtocol = place.isPresent();
    }

    /** The thread runs again, or the member has ended. */
    void clear() {
        hang = Optional.empty();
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
        return hang.map(why -> new Group.Status(
                        correct(reported.state()),
                        reported.view(),
                        Optional.empty(),
                        reported.voters(),
                        reported.versions(),
                        List.of(
                                new Condition(Condition.Kind.UNAVAILABLE, why),
                                new Condition(Condition.Kind.PROTOCOL_FAILED, why)),
                        reported.hasLastCopy(),
                        reported.suspicionTimeout(),
                        reported.threadSilence()))
                .orElse(reported);
    }
}
