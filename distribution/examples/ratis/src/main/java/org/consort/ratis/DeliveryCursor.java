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

    /** Moves past the next entry, and returns what there is to deliver. */
    Optional<UndeliveredTail.Entry> advance(LogEntry entry) {
        raftIndex = entry.index();
        if (entry.isSnapshot()) {
            state.restore(entry.bytes());
            hasGap |= hasReachedView();
            return Optional.empty();
        }
        // A joiner has received everything up to its first view from the host.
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

    /** Whether a snapshot has replaced entries that this member had to deliver. It then delivers nothing more. */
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

    /** The index of the last entry that was applied, in Ratis's log. */
    long raftIndex() {
        return raftIndex;
    }
}
