package org.consort.views;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.protocol.GatedContext;

/**
 * Retains the decisions that ended the last few views, and sends them to members that are still in one of those views.
 * Members that are further behind are excluded.
 */
final class PastViews {

    private static final int KEPT = 4;
    /**
     * The minimum time between two responses to the same member. A proposal can be large, and without this limit every
     * late frame of an old view would trigger a response.
     */
    private static final long ANSWER_NANOS = 30_000_000;

    private record Ending(long timeline, long number, ViewProposal next) {}

    private final GatedContext context;
    private final ArrayDeque<Ending> endings = new ArrayDeque<>();
    private final Map<MemberId, Long> answeredAt = new HashMap<>();
    private Optional<View> current = Optional.empty();
    private long firstNumber;

    PastViews(GatedContext context) {
        this.context = context;
    }

    /** Starts with the first view of this member. */
    void begin(View first) {
        firstNumber = first.number();
        enter(first);
    }

    /** Records that this member has entered a new view. */
    void enter(View next) {
        current = Optional.of(next);
        answeredAt.clear();
    }

    private View view() {
        return current.orElseThrow();
    }

    /** Records the decided proposal with which a view has ended. */
    void ended(View view, ViewProposal next) {
        endings.add(new Ending(view.timeline(), view.number(), next));
        if (endings.size() > KEPT) {
            endings.remove();
        }
    }

    /** Sends a member of a view the proposal with which the view ended. */
    void sendDecision(MemberId to, View view, ViewProposal next) {
        sendDecision(to, new Ending(view.timeline(), view.number(), next));
    }

    private void sendDecision(MemberId to, Ending ending) {
        Frame frame =
                new FrameHeader(MessageKind.INSTALL, ending.timeline(), ending.number()).write(context.newFrame());
        ending.next().write(frame);
        context.send(to, frame);
    }

    /** Announces this member's view to another member. */
    void announceView(MemberId to, View current) {
        context.send(to, FrameHeader.of(MessageKind.ANNOUNCE, current).write(context.newFrame()));
    }

    /**
     * Responds to a frame that belongs to another view, which means that either its sender or this member is behind.
     */
    void answer(MemberId from, FrameHeader header, ByteReader in, long now) {
        View current = view();
        if (header.kind() == MessageKind.OUTDATED) {
            outdated(from, in, current);
        } else if (header.number() > current.number()) {
            if (header.kind() != MessageKind.ANNOUNCE && isDue(from, now)) {
                announceView(from, current);
            }
        } else if (header.number() < current.number()) {
            answerStraggler(from, header, current, now);
        }
    }

    private void outdated(MemberId from, ByteReader in, View current) {
        long timeline = in.getLong();
        long number = in.getCounter();
        in.atEnd();
        boolean isMine = timeline == current.timeline() && number == current.number();
        if (isMine) {
            context.excluded(from + " reports that the group continued without this member");
        }
    }

    private void answerStraggler(MemberId from, FrameHeader header, View current, long now) {
        if (header.kind() == MessageKind.INSTALL) {
            announceView(from, current);
            return;
        }
        if (!isDue(from, now)) {
            return;
        }
        Optional<Ending> ending = endings.stream()
                .filter(each -> each.timeline() == header.timeline() && each.number() == header.number())
                .findFirst();
        boolean wasThere = header.number() >= firstNumber;
        if (ending.isPresent()) {
            sendDecision(from, ending.get());
        } else if (!current.contains(from) || wasThere) {
            Frame frame = FrameHeader.of(MessageKind.OUTDATED, current).write(context.newFrame());
            context.send(from, frame.putLong(header.timeline()).putLong(header.number()));
        }
    }

    private boolean isDue(MemberId from, long now) {
        Long last = answeredAt.get(from);
        if (last != null && now - last < ANSWER_NANOS) {
            return false;
        }
        answeredAt.put(from, now);
        return true;
    }
}
