package org.consort.control;

import java.util.Arrays;
import java.util.Set;
import org.consort.Member;
import org.consort.Provisional;

/**
 * The members that execute a change. They are selected from the view in which the change is ordered, so all members
 * select the same targets.
 */
public sealed interface Target {

    /** The maximum number of member names that a target may list. */
    int NAME_COUNT_LIMIT = 256;

    /** The target that selects every member. */
    @Provisional
    record All() implements Target {
        @Override
        public boolean selects(Member member) {
            return true;
        }
    }

    /**
     * The members with these names; a named member that is not in the view counts as a lost target.
     *
     * @param names stable names of nodes, 1 to {@link #NAME_COUNT_LIMIT}
     */
    @Provisional
    record Named(Set<String> names) implements Target {
        /**
         * Copies the set and checks the names.
         *
         * @throws IllegalArgumentException if there are none or too many
         */
        public Named {
            names = Set.copyOf(names);
            names.forEach(name -> TypeName.check("member name", name));
            if (names.isEmpty() || names.size() > NAME_COUNT_LIMIT) {
                throw new IllegalArgumentException(
                        "a target names 1 to " + NAME_COUNT_LIMIT + " members, not " + names.size());
            }
        }

        @Override
        public boolean selects(Member member) {
            return names.contains(member.name());
        }
    }

    /**
     * The members whose properties meet a condition.
     *
     * @param condition the condition
     */
    @Provisional
    record Where(Condition condition) implements Target {
        @Override
        public boolean selects(Member member) {
            return condition.matches(member);
        }
    }

    /** Returns true if the given member of the view is one of the targets. */
    boolean selects(Member member);

    /** Returns the target that selects every member. */
    static Target all() {
        return new All();
    }

    /** Returns the target that selects the members with these names. */
    static Target members(String... names) {
        return new Named(Set.copyOf(Arrays.asList(names)));
    }

    /**
     * The members that meet a condition, for example {@code role=worker and not zone=eu}.
     *
     * @throws IllegalArgumentException if the text is invalid; see {@link Condition#parse}
     */
    static Target where(String condition) {
        return new Where(Condition.parse(condition));
    }
}
