package org.consort.control;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.consort.internal.Utf8;

/**
 * A change to submit to the group.
 *
 * @param type the change type, which must be registered at the submitting member
 * @param argument the input of the handlers, at most {@link #ARGUMENT_LIMIT} bytes
 * @param target the members that execute it; ignored for inline types, which every member executes
 * @param rule the condition under which it commits
 * @param timeout the maximum time until the decision, from 1 ms to 24 h
 * @param ejectOnMismatch whether to eject members whose result differs from the majority's; applies only to
 *     deterministic types
 */
public record Change(
        String type, ByteBuffer argument, Target target, CommitRule rule, Duration timeout, boolean ejectOnMismatch) {

    /** The longest argument, in bytes. */
    public static final int ARGUMENT_LIMIT = 1 << 20;

    /** The maximum timeout. */
    public static final Duration MAX_TIMEOUT = Duration.ofHours(24);

    /**
     * Checks the limits.
     *
     * @throws IllegalArgumentException if a limit is exceeded; the message says which
     */
    public Change {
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
    }

    /** Returns a change that all members execute. It commits if all of them succeed within 30 seconds. */
    public static Change of(String type, ByteBuffer argument) {
        return new Change(type, argument, Target.all(), CommitRule.all(), Duration.ofSeconds(30), false);
    }

    /** Like {@link #of(String, ByteBuffer)}, with a string as the argument, encoded in UTF-8. */
    public static Change of(String type, String argument) {
        return of(type, ByteBuffer.wrap(Utf8.encode(argument)));
    }

    /** Returns a copy with another target. */
    public Change at(Target where) {
        return new Change(type, argument, where, rule, timeout, ejectOnMismatch);
    }

    /** Returns a copy with another rule. */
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
}
