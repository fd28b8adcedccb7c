package org.consort.control;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.consort.spi.Utf8;

/**
 * A change to be submitted.
 *
 * @param type its type, registered at the submitter
 * @param argument what handlers get, at most {@link #ARGUMENT_LIMIT} bytes
 * @param target who executes it; ignored for inline types, which every member executes
 * @param rule what decides
 * @param limit how long it may take until the decision, 1 ms to 24 h
 * @param ejectOnMismatch whether members whose result differs, if the type is deterministic, are ejected from the group
 */
public record Change(
        String type, ByteBuffer argument, Target target, CommitRule rule, Duration limit, boolean ejectOnMismatch) {

    /** The longest argument, in bytes. */
    public static final int ARGUMENT_LIMIT = 1 << 20;

    /** The longest time limit. */
    public static final Duration LONGEST = Duration.ofHours(24);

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
            throw new IllegalArgumentException("change of type '" + type + "': argument of " + argument.remaining()
                    + " bytes; the limit is " + ARGUMENT_LIMIT + ": refer to larger data by name");
        }
        if (limit.toMillis() < 1 || limit.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(
                    "change of type '" + type + "': time limit " + limit + "; use 1 ms to " + LONGEST);
        }
    }

    /** A change at all members, which commits if all succeed within 30 seconds. */
    public static Change of(String type, ByteBuffer argument) {
        return new Change(type, argument, Target.all(), CommitRule.all(), Duration.ofSeconds(30), false);
    }

    /** The same, with a UTF-8 text as the argument. */
    public static Change of(String type, String argument) {
        return of(type, ByteBuffer.wrap(Utf8.encode(argument)));
    }

    /** The same at other members. */
    public Change at(Target where) {
        return new Change(type, argument, where, rule, limit, ejectOnMismatch);
    }

    /** The same with another rule. */
    public Change decidedBy(CommitRule by) {
        return new Change(type, argument, target, by, limit, ejectOnMismatch);
    }

    /** The same with another time limit. */
    public Change within(Duration time) {
        return new Change(type, argument, target, rule, time, ejectOnMismatch);
    }

    /** The same, but diverged members are ejected from the group. */
    public Change ejectingOnMismatch() {
        return new Change(type, argument, target, rule, limit, true);
    }
}
