package org.consort.host.base.metrics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.consort.Group.Condition;
import org.consort.Group.Condition.Kind;

/**
 * Collects the status conditions that the components of one member have raised, such as warnings for the operator. The
 * conditions end with the member. Runs on the group's thread.
 */
public final class Conditions {
    /** How long a situation that is normal when it is brief must last before it is reported. */
    private static final long LASTING_NANOS = 2_000_000_000L;

    private final List<Source> sources = new ArrayList<>();
    private final LongSupplier clock;
    private final Consumer<List<Condition>> onChange;

    /** @param onChange receives all raised conditions, the most urgent one first */
    public Conditions(LongSupplier clock, Consumer<List<Condition>> onChange) {
        this.clock = clock;
        this.onChange = onChange;
    }

    /**
     * Creates a source through which a component raises and clears one condition. The condition is initially cleared.
     * Several components may each have a source of the same kind.
     */
    public Source source(Kind kind) {
        Source source = new Source(kind);
        sources.add(source);
        sources.sort(Comparator.comparing(each -> each.kind));
        return source;
    }

    /** Returns the message of the first raised condition of the given kind, or an empty string if there is none. */
    public String message(Kind kind) {
        return raised().stream()
                .filter(condition -> condition.kind() == kind)
                .map(Condition::message)
                .findFirst()
                .orElse("");
    }

    private List<Condition> raised() {
        return sources.stream()
                .filter(Source::isRaised)
                .map(source -> new Condition(source.kind, source.message))
                .toList();
    }

    /** The handle through which one component raises and clears a condition of one kind. */
    public final class Source {
        private final Kind kind;
        private String message = "";
        private long dueNanos = Long.MAX_VALUE;
        private long calledNanos;

        private Source(Kind kind) {
            this.kind = kind;
        }

        /** Raises the condition, or clears it if the message is empty. */
        public void set(String why) {
            if (!why.equals(message)) {
                message = why;
                onChange.accept(raised());
            }
        }

        /**
         * Like {@link #set}, but raises the condition only when all calls of the last two seconds had a message. Call
         * it at every tick.
         */
        public void setIfLasting(String why) {
            long nowNanos = clock.getAsLong();
            if (!isRaised() && nowNanos - calledNanos > LASTING_NANOS) {
                // The process was paused, which says nothing about the situation.
                dueNanos = Long.MAX_VALUE;
            }
            calledNanos = nowNanos;
            dueNanos = why.isEmpty() ? Long.MAX_VALUE : Math.min(dueNanos, nowNanos + LASTING_NANOS);
            set(nowNanos < dueNanos ? "" : why);
        }

        /** Makes the next call of {@link #setIfLasting} raise the condition at once, if that call has a message. */
        public void skipDelay() {
            calledNanos = clock.getAsLong();
            dueNanos = calledNanos;
        }

        public void clear() {
            set("");
        }

        public boolean isRaised() {
            return !message.isEmpty();
        }

        /** Returns the condition's message, or an empty string if the condition is not raised. */
        public String message() {
            return message;
        }
    }
}
