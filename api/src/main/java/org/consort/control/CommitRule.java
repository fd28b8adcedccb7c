package org.consort.control;

/**
 * What decides a change. A target that left the view before it answered, one that failed, and a diverged member under a
 * deterministic type have not succeeded. The decision is made as soon as no further answer can change it. Only deterministic
 * types and registered functions always wait for all answers.
 */
public sealed interface CommitRule {

    /** All targets succeed. A change without any target doesn't commit. */
    record All() implements CommitRule {}

    /** More than half of the targets succeed. */
    record Majority() implements CommitRule {}

    /**
     * So many targets succeed.
     *
     * @param count at least 1
     */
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
     * A function of the results, which members registered under this name. It is enough if one member has it.
     *
     * @param name see {@link Control#register(String, Judgement)}
     */
    record Named(String name) implements CommitRule {
        /** Checks the name. */
        public Named {
            TypeName.check("rule", name);
        }
    }

    /** All targets succeed. */
    static CommitRule all() {
        return new All();
    }

    /** More than half of the targets succeed. */
    static CommitRule majority() {
        return new Majority();
    }

    /** One target succeeds. */
    static CommitRule any() {
        return new AtLeast(1);
    }

    /** So many targets succeed. */
    static CommitRule atLeast(int count) {
        return new AtLeast(count);
    }

    /** A registered function decides. */
    static CommitRule named(String name) {
        return new Named(name);
    }
}
