package org.consort.host.retained;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.consort.host.base.wire.LogPosition;
import org.consort.host.kernel.log.GroupSnapshot;

/** What a {@link RetainedState} holds. Each stage has only the values that are valid in it. */
sealed interface RetainedStage {
    RetainedStage NONE = new None();

    /** Returns the copy of the state, if this stage has one. */
    default Optional<Copy> findCopy() {
        return Optional.empty();
    }

    /** Returns the same stage with a changed copy. */
    default RetainedStage withCopy(UnaryOperator<Copy> change) {
        return this;
    }

    /**
     * A copy of the state, and the use that was made of it.
     *
     * @param position from where an incremental transfer could continue the copy, or {@code NONE}
     * @param distrusted set if a model ejects the member whose state this was
     * @param isResumed true if the current state machines have continued from the copy, and so have newer state
     * @param isRescued true if the copy is saved in a rescue file, or the next node is responsible for saving it
     */
    record Copy(
            LocalSnapshot snapshot,
            LogPosition position,
            AtomicBoolean distrusted,
            boolean isResumed,
            boolean isRescued) {
        Copy withoutPosition() {
            return new Copy(snapshot, LogPosition.NONE, distrusted, isResumed, isRescued);
        }

        Copy resumed(boolean now) {
            return new Copy(snapshot, position, distrusted, now, isRescued);
        }

        Copy rescued() {
            return new Copy(snapshot, position, distrusted, isResumed, true);
        }
    }

    /** A stage that has a copy. */
    sealed interface WithCopy extends RetainedStage {
        Copy copy();

        @Override
        default Optional<Copy> findCopy() {
            return Optional.of(copy());
        }

        default GroupSnapshot.Head head() {
            return copy().snapshot().head();
        }
    }

    /** A stage whose copy may be the group's newest state, and is compared with the copies of other nodes. */
    sealed interface Ranked extends WithCopy {
        Claim claim();

        Ranked with(Claim next);
    }

    /** The node has no copy. */
    record None() implements RetainedStage {}

    /** The copy only spares the node from reading its snapshot or receiving a state. It may be dropped at any time. */
    record Cached(Copy copy) implements WithCopy {
        @Override
        public Cached withCopy(UnaryOperator<Copy> change) {
            return new Cached(change.apply(copy));
        }
    }

    /** The copy is the state of a group in memory. */
    record Held(Copy copy, Claim claim) implements Ranked {
        @Override
        public Held withCopy(UnaryOperator<Copy> change) {
            return new Held(change.apply(copy), claim);
        }

        @Override
        public Held with(Claim next) {
            return new Held(copy, next);
        }
    }

    /** The copy is the state of a durable group, whose log may be missing or unreadable. */
    record Spare(Copy copy, Claim claim) implements Ranked {
        @Override
        public Spare withCopy(UnaryOperator<Copy> change) {
            return new Spare(change.apply(copy), claim);
        }

        @Override
        public Spare with(Claim next) {
            return new Spare(copy, next);
        }
    }

    /** The log of a {@link Spare} was found. The copy is needed only if the protocol can't read that log. */
    record BesideLog(Copy copy) implements WithCopy {
        @Override
        public BesideLog withCopy(UnaryOperator<Copy> change) {
            return new BesideLog(change.apply(copy));
        }
    }

    /**
     * The copy could not be taken or written, so the node can't continue from it.
     *
     * @param remains what there is of the copy
     * @param why the cause if entries may be lost with the copy, and otherwise empty
     */
    record Lost(Optional<Copy> remains, String why) implements RetainedStage {
        @Override
        public Optional<Copy> findCopy() {
            return remains;
        }

        @Override
        public Lost withCopy(UnaryOperator<Copy> change) {
            return new Lost(remains.map(change), why);
        }
    }
}
