package org.consort.testkit.check;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.View;

/**
 * Checks the conditions under which a blocked group may start a new timeline without an operator. At least half of the
 * members of its last view must have ended, and no live member may be in a later view than the member that continues.
 * Only then may the new timeline differ from the entries that the dead members delivered.
 *
 * <p>If fewer members have ended, no delivered entry may be lost. This case arises when a protocol changes its voters
 * in two steps, and some new voters die before they confirm the first step. The protocol is then stuck although a
 * majority is alive. All live members take part in the recovery, and one of them has every entry that a majority had.
 */
public final class RemainingCopiesContinue implements Property {

    @Override
    public Optional<String> violation(History history) {
        if (history.rules().divergent()) {
            return Optional.empty();
        }
        Map<MemberId, View> views = new HashMap<>();
        Set<MemberId> ended = new HashSet<>();
        Set<Long> timelines = new HashSet<>();
        long delivered = 0;
        List<Event> events = history.events();
        for (int i = 0; i < events.size(); i++) {
            Event event = events.get(i);
            if (event instanceof Event.Ended) {
                ended.add(event.at());
            } else if (event instanceof Event.Delivered block) {
                delivered = Math.max(delivered, block.index());
            } else if (event instanceof Event.Began began) {
                views.put(event.at(), began.view());
            } else if (event instanceof Event.Installed installed) {
                View next = installed.view();
                View last = views.remove(event.at());
                if (last != null && last.timeline() != next.timeline() && timelines.add(next.timeline())) {
                    View first = viewAlone(events.subList(i, events.size()), next.timeline())
                            .orElse(next);
                    boolean isLost = delivered >= first.index();
                    Optional<String> wrong =
                            ahead(last, first, views, ended).or(() -> wrong(last, views, ended, isLost));
                    if (wrong.isPresent()) {
                        return Optional.of(next + " follows " + last + ", but " + wrong.get());
                    }
                }
                views.put(event.at(), next);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the view in which a member continues alone on the given timeline. Before that view, the member installs
     * the views that it had accepted but not delivered. All this happens in one step, so no event of another process
     * occurs in between.
     */
    private static Optional<View> viewAlone(List<Event> step, long timeline) {
        return step.stream()
                .takeWhile(event -> event.at().equals(step.get(0).at()))
                .flatMap(event -> event instanceof Event.Installed i ? Stream.of(i.view()) : Stream.empty())
                .filter(view -> view.timeline() == timeline && view.size() == 1)
                .findFirst();
    }

    private static Optional<String> ahead(View last, View first, Map<MemberId, View> others, Set<MemberId> ended) {
        return others.entrySet().stream()
                .filter(each -> !ended.contains(each.getKey()) && isAhead(each.getValue(), last, first))
                .map(each -> each.getKey() + " is alive and in a later view")
                .findFirst();
    }

    private static Optional<String> wrong(View last, Map<MemberId, View> others, Set<MemberId> ended, boolean isLost) {
        View latest = others.values().stream()
                .filter(view -> view.timeline() == last.timeline())
                .max(Comparator.comparingLong(View::number))
                .orElse(last);
        long alive = latest.members().stream()
                .filter(member -> !ended.contains(member.id()))
                .count();
        if (alive == latest.size()) {
            return Optional.of("all members of " + latest + " are alive");
        }
        return 2 * alive > latest.size() && isLost
                ? Optional.of("most members of " + latest + " are alive, and something that was delivered is lost")
                : Optional.empty();
    }

    private static boolean isAhead(View view, View last, View first) {
        return view.timeline() == last.timeline() && view.number() >= first.number();
    }
}
