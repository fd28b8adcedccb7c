package org.consort.ratis;

import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.View;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.UndeliveredTail;

/** One member's position in the log. It turns Ratis's entries into the blocks and views that this member delivers. */
final class DeliveryCursor {

    private final OrderingState state = new OrderingState();
    private final int ownOrdinal;
    private View view;
    private long nextIndex;
    private long raftIndex = -1;
    private boolean hasGap;

    DeliveryCursor(View view, long nextIndex, int ownOrdinal) {
        this.view = view;
        this.nextIndex = nextIndex;
        this.ownOrdinal = ownOrdinal;
    }

    DeliveryCursor copy() {
        DeliveryCursor copy = new DeliveryCursor(view, nextIndex, ownOrdinal);
        copy.state.restore(state.snapshot());
        copy.raftIndex = raftIndex;
        copy.hasGap = hasGap;
        return copy;
    }

    /** Applies the next entry of Ratis's log, and returns the block or view that this member must deliver, if any. */
    Optional<UndeliveredTail.Entry> advance(LogEntry entry) {
        raftIndex = entry.index();
        if (entry.isSnapshot()) {
            state.restore(entry.bytes());
            hasGap |= hasReachedView();
            return Optional.empty();
        }
        // Deliver nothing up to a joiner's first view, because the joiner has already received those entries from the
        // host.
        boolean isNew = hasReachedView() && !hasGap;
        return state.apply(entry).filter(operation -> isNew).flatMap(this::translate);
    }

    private Optional<UndeliveredTail.Entry> translate(Command.Operation operation) {
        if (operation instanceof Command.Deliver deliver) {
            Block block = deliver.block();
            nextIndex += block.level() == Delivery.ATOMIC ? block.entries() : 0;
            boolean isDelivered = block.level() == Delivery.BEST_EFFORT && block.origin() == ownOrdinal;
            return isDelivered ? Optional.empty() : Optional.of(new UndeliveredTail.Ordered(block));
        } else if (operation instanceof Command.Join join) {
            return enter(
                    Stream.concat(view.members().stream(), Stream.of(join.joiner())),
                    join.joiner().ordinal() + 1);
        } else if (operation instanceof Command.Remove remove) {
            return enter(
                    view.members().stream().filter(member -> member.ordinal() != remove.ordinal()), view.nextOrdinal());
        }
        return Optional.empty();
    }

    private Optional<UndeliveredTail.Entry> enter(Stream<Member> members, int nextOrdinal) {
        view = new View(
                view.timeline(),
                state.view(),
                nextIndex++,
                view.policy(),
                view.quorumOf(),
                nextOrdinal,
                members.toList());
        return Optional.of(new UndeliveredTail.Entered(view));
    }

    private boolean hasReachedView() {
        return state.view() >= view.number();
    }

    /**
     * Returns true if a snapshot has replaced entries that this member still had to deliver. The member then delivers
     * nothing more.
     */
    boolean hasGap() {
        return hasGap;
    }

    OrderingState state() {
        return state;
    }

    View view() {
        return view;
    }

    /** The next index of the group's log, which counts messages and views. */
    long nextIndex() {
        return nextIndex;
    }

    /** Returns the index in Ratis's log of the last entry that was applied. */
    long raftIndex() {
        return raftIndex;
    }
}
