package org.consort.control;

import org.consort.Provisional;

/**
 * The condition under which a change commits. A target does not count as successful if it failed, if its result
 * diverged, or if it left the view before answering. The decision is made as soon as no further answer can change it.
 * Deterministic types and registered functions always wait for all answers.
 */
public sealed interface CommitRule {

    /** Commits if all targets succeed. A change without any target doesn't commit. */
    @Provisional
    record All() implements CommitRule {}

    /** Commits if more than half of the targets succeed. */
    @Provisional
    record Majority() implements CommitRule {}

    /**
     * Commits if at least this many targets succeed.
     *
     * @param count at least 1
     */
    @Provisional
    record AtLeast(int count) implements CommitRule {
        /**
         * Checks the count.
         *
         * @throws IllegalArgumentException if it is not positive
         */
        public AtLeast {
            if (count < 1) {
                throw new IllegalArgumentException("rule 'at least " + count + "': use 1 or more");
            }
        }
    }

    /**
     * Lets a {@link DecisionFunction} decide. At least one member must have registered the function.
     *
     * @param name the name given to {@link Control#register(String, DecisionFunction)}
     */
    @Provisional
    record Named(String name) implements CommitRule {
        /** Checks the name. */
        public Named {
            TypeName.check("rule", name);
        }
    }

    /** Commits if all targets succeed. */
    static CommitRule all() {
        return new All();
    }

    /** Commits if more than half of the targets succeed. */
    static CommitRule majority() {
        return new Majority();
    }

    /** Commits if at least one target succeeds. */
    static CommitRule any() {
        return new AtLeast(1);
    }

    /** Commits if at least this many targets succeed. */
    static CommitRule atLeast(int count) {
        return new AtLeast(count);
    }

    /** Lets the function that is registered under this name decide. */
    static CommitRule named(String name) {
        return new Named(name);
    }
}
