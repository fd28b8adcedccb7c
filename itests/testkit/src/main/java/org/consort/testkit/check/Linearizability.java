package org.consort.testkit.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Delivery;
import org.consort.MemberId;

/**
 * Checks that reads respect real-time order. When a read is granted, the member must have delivered everything that any
 * member had delivered when the read was requested.
 */
public final class Linearizability implements Property {

    private record Question(MemberId at, long token) {}

    @Override
    public Optional<String> violation(History history) {
        if (history.isDivergent() || history.all(Event.Read.class).isEmpty()) {
            return Optional.empty();
        }
        Set<Event> counted = new HashSet<>();
        history.segments().forEach(segment -> counted.addAll(segment.deliveries()));
        Map<MemberId, Long> reached = new HashMap<>();
        Map<Question, Long> owed = new HashMap<>();
        long anywhere = 0;
        for (Event event : history.events()) {
            long index = indexOf(event);
            reached.merge(event.at(), index, Math::max);
            if (event instanceof Event.Delivered && counted.contains(event)) {
                anywhere = Math.max(anywhere, index);
            } else if (event instanceof Event.ReadRequested asked) {
                owed.put(new Question(asked.at(), asked.token()), anywhere);
            } else if (event instanceof Event.Read read) {
                long has = reached.getOrDefault(read.at(), 0L);
                Optional<String> stale = stale(read, owed, has);
                if (stale.isEmpty() && read.index() > has && history.rules().consecutive()) {
                    return Optional.of(read.at() + " was told that it has all entries up to " + read.index()
                            + ", but has only " + has);
                }
                if (stale.isPresent()) {
                    return stale;
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> stale(Event.Read read, Map<Question, Long> owed, long reached) {
        Long wanted = owed.remove(new Question(read.at(), read.token()));
        if (wanted == null) {
            return Optional.of(read.at() + " was told twice, or without asking, that it may read");
        }
        if (reached < wanted) {
            return Optional.of(read.at() + " was told that it may read at " + reached + ", but " + wanted
                    + " had already been delivered somewhere when it asked");
        }
        return Optional.empty();
    }

    /** Returns the last log index that this event shows the process to have reached, or 0 if the event shows none. */
    private static long indexOf(Event event) {
        if (event instanceof Event.Delivered d) {
            return d.tag().level() == Delivery.ATOMIC ? d.index() + d.entries() - 1 : 0;
        } else if (event instanceof Event.Installed installed) {
            return installed.view().index();
        } else if (event instanceof Event.Began began) {
            return began.view().index();
        }
        return event instanceof Event.Adopted adopted ? adopted.lastIndex() : 0;
    }
}
