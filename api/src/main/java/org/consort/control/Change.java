package org.consort.control;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import org.consort.Provisional;
import org.consort.internal.Utf8;
import org.jspecify.annotations.Nullable;

/**
 * A request to change the local state of the group's members in a coordinated way. It is submitted with
 * {@code Control.submit}, and specifies the change type, the argument, the target members, the commit rule and a
 * timeout.
 */
public final class Change {

    /** The maximum size of a change's argument, in bytes. */
    public static final int ARGUMENT_LIMIT = 1 << 20;

    /** The maximum timeout. */
    public static final Duration MAX_TIMEOUT = Duration.ofHours(24);

    private final String type;
    private final ByteBuffer argument;
    private final Target target;
    private final CommitRule rule;
    private final Duration timeout;
    private final boolean ejectOnMismatch;

    /**
     * Checks the limits.
     *
     * @throws IllegalArgumentException if a limit is exceeded; the message names the limit
     */
    @Provisional
    public Change(
            String type,
            ByteBuffer argument,
            Target target,
            CommitRule rule,
            Duration timeout,
            boolean ejectOnMismatch) {
        TypeName.check("change type", type);
        requireNonNull(target, "target");
        requireNonNull(rule, "rule");
        if (argument.remaining() > ARGUMENT_LIMIT) {
            throw new IllegalArgumentException("change of type '" + type + "': the argument has " + argument.remaining()
                    + " bytes; the limit is " + ARGUMENT_LIMIT + ": refer to larger data by name");
        }
        if (timeout.toMillis() < 1 || timeout.compareTo(MAX_TIMEOUT) > 0) {
            throw new IllegalArgumentException(
                    "change of type '" + type + "': invalid time limit " + timeout + "; use 1 ms to " + MAX_TIMEOUT);
        }
        this.type = type;
        this.argument = argument;
        this.target = target;
        this.rule = rule;
        this.timeout = timeout;
        this.ejectOnMismatch = ejectOnMismatch;
    }

    /** The change type, which must be registered at the submitting member. */
    public String type() {
        return type;
    }

    /** The input of the handlers, at most {@link #ARGUMENT_LIMIT} bytes. */
    public ByteBuffer argument() {
        return argument;
    }

    /** The members that execute the change; ignored for inline types, which every member executes. */
    public Target target() {
        return target;
    }

    /** The condition under which the change commits. */
    public CommitRule rule() {
        return rule;
    }

    /** The maximum time until the decision, from 1 ms to 24 h. */
    public Duration timeout() {
        return timeout;
    }

    /**
     * Returns true if members whose result differs from the majority's result are ejected. This applies only to
     * deterministic change types.
     */
    public boolean ejectOnMismatch() {
        return ejectOnMismatch;
    }

    /** Returns a change that all members execute. It commits if all of them succeed within 30 seconds. */
    public static Change of(String type, ByteBuffer argument) {
        return new Change(type, argument, Target.all(), CommitRule.all(), Duration.ofSeconds(30), false);
    }

    /** Like {@link #of(String, ByteBuffer)}, with a string as the argument, encoded in UTF-8. */
    public static Change of(String type, String argument) {
        return of(type, ByteBuffer.wrap(Utf8.encode(argument)));
    }

    /** Returns a copy with another target, which selects the members that prepare the change. */
    public Change at(Target where) {
        return new Change(type, argument, where, rule, timeout, ejectOnMismatch);
    }

    /** Returns a copy with another commit rule. */
    public Change decidedBy(CommitRule by) {
        return new Change(type, argument, target, by, timeout, ejectOnMismatch);
    }

    /** Returns a copy with another timeout. */
    public Change within(Duration time) {
        return new Change(type, argument, target, rule, time, ejectOnMismatch);
    }

    /** Returns a copy that ejects members whose result differs from the majority's. */
    public Change ejectingOnMismatch() {
        return new Change(type, argument, target, rule, timeout, true);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Change that
                && type.equals(that.type)
                && argument.equals(that.argument)
                && target.equals(that.target)
                && rule.equals(that.rule)
                && timeout.equals(that.timeout)
                && ejectOnMismatch == that.ejectOnMismatch;
    }

    @Override
    public int hashCode() {
        return Objects.hash(type, argument, target, rule, timeout, ejectOnMismatch);
    }

    @Override
    public String toString() {
        return "Change[type=%s, argument=%s, target=%s, rule=%s, timeout=%s, ejectOnMismatch=%s]"
                .formatted(type, argument, target, rule, timeout, ejectOnMismatch);
    }
}
