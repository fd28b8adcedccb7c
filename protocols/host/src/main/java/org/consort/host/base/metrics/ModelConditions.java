package org.consort.host.base.metrics;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consort.Group.Condition;
import org.consort.Group.Condition.Kind;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Holds the status conditions that one state machine has raised, and logs them. The cost of a change does not depend on
 * the number of conditions. May be called from any thread.
 */
public final class ModelConditions {

    private static final Logger LOG = PlainTextLogger.of(ModelConditions.class);
    private static final int SHOWN_PER_KIND = 3;
    private static final int SHOWN_CHARACTERS = 2000;
    private static final int FAILURES_PER_PERIOD = 10;
    private static final long PERIOD_NANOS = 10_000_000_000L;

    private final String group;
    private final String model;
    private final Runnable onChange;
    private final Map<String, Kind> kinds = new HashMap<>();

    /** For each kind, the messages of the raised conditions by key, oldest first. */
    private final Map<Kind, Map<String, String>> messages = new EnumMap<>(Kind.class);

    private volatile List<Condition> shown = List.of();
    private boolean isClosed;
    private long periodStartNanos;
    private int loggedInPeriod;
    private long omitted;

    /** @param onChange called on the thread that has changed the {@linkplain #shown shown conditions} */
    public ModelConditions(String group, String model, Runnable onChange) {
        this.group = group;
        this.model = model;
        this.onChange = onChange;
    }

    /**
     * Returns the conditions to show in the group's status: the first few of each kind, and one more that states how
     * many of that kind were omitted.
     */
    public List<Condition> shown() {
        return shown;
    }

    /** See {@link org.consort.spi.model.StateMachineContext#raise}. */
    public void raise(String key, Condition condition, @Nullable Throwable cause) {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(condition.message(), "message");
        Kind kind = condition.kind();
        if (!kind.isRaisedByModels()) {
            throw new IllegalArgumentException("only the host raises " + kind
                    + ": use MODEL_FAILED, MODEL_STARTING, MODEL_DEGRADED or STORE_NEARLY_FULL");
        }
        Kind before;
        boolean hasChanged;
        synchronized (this) {
            if (isClosed) {
                return;
            }
            before = kinds.put(key, kind);
            if (before != null && before != kind) {
                messages(before).remove(key);
            }
            hasChanged = !condition.message().equals(messages(kind).put(key, condition.message())) && summarize();
        }
        if (before != kind) {
            log(key, condition, cause);
        }
        if (hasChanged) {
            onChange.run();
        }
    }

    public void clear(String key) {
        Kind before;
        synchronized (this) {
            before = kinds.remove(Objects.requireNonNull(key, "key"));
            if (before == null) {
                return;
            }
            messages(before).remove(key);
            summarize();
        }
        LOG.info("group={} model={} key=\"{}\" condition={} cleared", group, model, key, before);
        onChange.run();
    }

    /** See {@link org.consort.spi.model.StateMachineContext#logFailure}. */
    public void logFailure(String what, Throwable cause, long nowNanos) {
        long omittedBefore;
        synchronized (this) {
            if (loggedInPeriod == 0 || nowNanos - periodStartNanos >= PERIOD_NANOS) {
                periodStartNanos = nowNanos;
                loggedInPeriod = 0;
            }
            if (loggedInPeriod == FAILURES_PER_PERIOD) {
                omitted++;
                return;
            }
            loggedInPeriod++;
            omittedBefore = omitted;
            omitted = 0;
        }
        LOG.error("CONSORT-H127 group={} model={} omitted={} {}", group, model, omittedBefore, what, cause);
    }

    /** Clears all conditions and ignores any that are raised later. Called when the state machine has stopped. */
    public void close() {
        int ended;
        synchronized (this) {
            isClosed = true;
            ended = kinds.size();
            kinds.clear();
            messages.clear();
            shown = List.of();
        }
        if (ended > 0) {
            LOG.info("group={} model={} conditions={} ended with the state machine", group, model, ended);
            onChange.run();
        }
    }

    private Map<String, String> messages(Kind kind) {
        return messages.computeIfAbsent(kind, absent -> new LinkedHashMap<>());
    }

    /** Recomputes the shown conditions, and returns true if they have changed. */
    private boolean summarize() {
        List<Condition> next = new ArrayList<>();
        messages.forEach((kind, byKey) -> {
            byKey.values().stream()
                    .limit(SHOWN_PER_KIND)
                    .forEach(message -> next.add(new Condition(kind, shortened(message))));
            int others = byKey.size() - SHOWN_PER_KIND;
            if (others > 0) {
                next.add(new Condition(
                        kind,
                        "model '" + model + "' reports " + others + " more conditions of this kind: see the log"));
            }
        });
        boolean hasChanged = !next.equals(shown);
        shown = List.copyOf(next);
        return hasChanged;
    }

    private static String shortened(String message) {
        return message.length() <= SHOWN_CHARACTERS ? message : message.substring(0, SHOWN_CHARACTERS) + "...";
    }

    private void log(String key, Condition condition, @Nullable Throwable cause) {
        String facts = "group=" + group + " model=" + model + " key=\"" + key + "\" condition=" + condition.kind() + " "
                + condition.message();
        switch (condition.kind()) {
            case MODEL_STARTING -> LOG.info("{}", facts, cause);
            case MODEL_FAILED -> LOG.error("CONSORT-H125 {}", facts, cause);
            default -> LOG.warn("CONSORT-H126 {}", facts, cause);
        }
    }
}
