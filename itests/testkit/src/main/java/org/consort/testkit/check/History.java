package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;

/** The events of a run, ordered by virtual time. Properties are checked against a history. */
public final class History {

    /**
     * The assumptions of a run, which determine what the checkers allow.
     *
     * @param consecutive true if every entry of the log was recorded, so that indexes have no gaps; false if the log
     *     has entries that the recorder does not see
     * @param divergent true if two timelines may continue side by side, as with the policy {@code last-survivor} during
     *     a partition
     * @param durable true if the group keeps its log on disk
     * @param everyMemberVotes true if each member of a view has a vote on the next view; false if the protocol chooses
     *     the voters
     */
    public record Rules(boolean consecutive, boolean divergent, boolean durable, boolean everyMemberVotes) {

        /** Creates the rules for a group that is not durable and whose voters are unknown. */
        public Rules(boolean consecutive, boolean divergent) {
            this(consecutive, divergent, false, false);
        }
    }

    private final Rules rules;
    private final List<Event> events = new ArrayList<>();
    private List<ViewSegment> segments = List.of();
    private int cutFrom = -1;
    private final Set<Long> timelines = new HashSet<>();
    private int stepFrom;
    private int newTimelineAt = -1;

    /** Creates an empty history that will be checked under the given assumptions. */
    public History(Rules rules) {
        this.rules = rules;
    }

    /** Returns the assumptions under which this history is checked. */
    public Rules rules() {
        return rules;
    }

    /**
     * Returns true if processes may have delivered different logs. That is the case if the rules allow it, or if the
     * group started a new timeline from the remaining copies of its state, which {@link RemainingCopiesContinue}
     * checks.
     */
    public boolean isDivergent() {
        return rules.divergent() || timelines.size() > 1;
    }

    /** Adds an event. */
    public void add(Event event) {
        if (event instanceof Event.Began began) {
            timelines.add(began.view().timeline());
        } else if (event instanceof Event.Installed installed) {
            timelines.add(installed.view().timeline());
        }
        if (events.isEmpty() || !events.get(events.size() - 1).at().equals(event.at())) {
            stepFrom = events.size();
        }
        if (timelines.size() > 1 && newTimelineAt < 0) {
            newTimelineAt = stepFrom;
        }
        events.add(event);
    }

    /**
     * Returns the history up to the point at which the group continued on a new timeline. In that part, processes must
     * not diverge. Returns empty if there is no new timeline, or if the rules allow divergence.
     *
     * <p>The first member to continue begins by delivering the entries that it had accepted. These deliveries belong to
     * the new timeline. They can be recognized because no event of another process occurs between them.
     */
    Optional<History> beforeNewTimeline() {
        if (newTimelineAt < 0 || rules.divergent()) {
            return Optional.empty();
        }
        History before = new History(rules);
        events.subList(0, newTimelineAt).forEach(before::add);
        return Optional.of(before);
    }

    /** All events so far. */
    public List<Event> events() {
        return events;
    }

    /** The events of one kind. */
    public <E extends Event> List<E> all(Class<E> kind) {
        List<E> found = new ArrayList<>();
        for (Event event : events) {
            if (kind.isInstance(event)) {
                found.add(kind.cast(event));
            }
        }
        return found;
    }

    /** The processes that have at least one event and have not ended. */
    public Set<MemberId> alive() {
        Set<MemberId> alive = new LinkedHashSet<>();
        events.forEach(event -> alive.add(event.at()));
        all(Event.Ended.class).forEach(ended -> alive.remove(ended.at()));
        return alive;
    }

    /** Returns the deliveries of each process, split into one segment per view. */
    public List<ViewSegment> segments() {
        if (cutFrom != events.size()) {
            segments = cut();
            cutFrom = events.size();
        }
        return segments;
    }

    /** Returns the segments grouped by process, with the segments of each process in order. */
    public Map<MemberId, List<ViewSegment>> segmentsByProcess() {
        Map<MemberId, List<ViewSegment>> map = new LinkedHashMap<>();
        segments()
                .forEach(segment -> map.computeIfAbsent(segment.at(), at -> new ArrayList<>())
                        .add(segment));
        return map;
    }

    private List<ViewSegment> cut() {
        Map<MemberId, ViewSegments> byMember = new LinkedHashMap<>();
        for (Event event : events) {
            byMember.computeIfAbsent(event.at(), ViewSegments::new).take(event);
        }
        List<ViewSegment> all = new ArrayList<>();
        byMember.values().forEach(segments -> all.addAll(segments.finish()));
        return all;
    }
}
