package org.consort.control;

import java.util.List;
import java.util.stream.Collectors;
import org.consort.Member;
import org.consort.Provisional;

/**
 * A condition on a member's properties. {@code toString} returns its text form, which {@link #parse} reads.
 *
 * <pre>{@code
 * condition  and  { "or" and }
 * and        not  { "and" not }
 * not        "not" not | "(" condition ")" | key | key "=" value
 * }</pre>
 *
 * <p>A key alone tests whether the member has the property. The key {@code name} refers to the member's name, unless
 * the member has a property called {@code name}. Keys and values are words of letters, digits and {@code . _ - : / @
 * +}, or anything in single quotes, with quotes doubled.
 */
public sealed interface Condition {

    /** The maximum length of a condition's text, in characters. */
    int TEXT_LIMIT = 1 << 10;

    /** How deep conditions may nest. */
    int DEPTH_LIMIT = 32;

    /** Matches a member that has a property with this key. Every member matches the key {@code name}. */
    @Provisional
    record Has(String key) implements Condition {
        @Override
        public boolean matches(Member member) {
            return member.properties().containsKey(key) || key.equals("name");
        }

        @Override
        public String toString() {
            return ConditionParser.word(key);
        }
    }

    /**
     * Matches a member whose property with this key has this value. The key {@code name} defaults to the member's name.
     */
    @Provisional
    record Equal(String key, String value) implements Condition {
        @Override
        public boolean matches(Member member) {
            String byDefault = key.equals("name") ? member.name() : "";
            return new Has(key).matches(member)
                    && member.properties().getOrDefault(key, byDefault).equals(value);
        }

        @Override
        public String toString() {
            return ConditionParser.word(key) + "=" + ConditionParser.word(value);
        }
    }

    /** A conjunction, which holds if all of its parts hold. */
    @Provisional
    record And(List<Condition> parts) implements Condition {
        /** Copies the list. */
        public And {
            parts = List.copyOf(parts);
        }

        @Override
        public boolean matches(Member member) {
            return parts.stream().allMatch(part -> part.matches(member));
        }

        @Override
        public String toString() {
            return parts.stream().map(Condition::toString).collect(Collectors.joining(" and ", "(", ")"));
        }
    }

    /** A disjunction, which holds if at least one of its parts holds. */
    @Provisional
    record Or(List<Condition> parts) implements Condition {
        /** Copies the list. */
        public Or {
            parts = List.copyOf(parts);
        }

        @Override
        public boolean matches(Member member) {
            return parts.stream().anyMatch(part -> part.matches(member));
        }

        @Override
        public String toString() {
            return parts.stream().map(Condition::toString).collect(Collectors.joining(" or ", "(", ")"));
        }
    }

    /** A negation, which holds if its part does not hold. */
    @Provisional
    record Not(Condition part) implements Condition {
        @Override
        public boolean matches(Member member) {
            return !part.matches(member);
        }

        @Override
        public String toString() {
            return "not " + part;
        }
    }

    /** Returns whether a member satisfies this condition. */
    boolean matches(Member member);

    /**
     * Parses a condition.
     *
     * @throws IllegalArgumentException if the text is invalid; the message gives the position of the error and what was
     *     expected there
     */
    static Condition parse(String text) {
        return new ConditionParser(text).read();
    }
}
