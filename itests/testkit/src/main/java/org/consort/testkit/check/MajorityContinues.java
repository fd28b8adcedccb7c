package org.consort.testkit.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;
import org.consort.View;
import org.consort.testkit.check.ViewSegment.ViewId;

/**
 * Checks each view change under the majority policy. The members that stay must outnumber the live members that are
 * excluded, and the joiners must not outnumber the members that stay. The group therefore never depends on a few copies
 * of its state while other copies exist, and acknowledged submissions survive the death of a minority. Applies to
 * protocols in which every member votes.
 */
public final class MajorityContinues implements Property {

    @Override
    public Optional<String> violation(History history) {
        if (!history.rules().everyMemberVotes()) {
            return Optional.empty();
        }
        Map<MemberId, View> current = new HashMap<>();
        Set<MemberId> ended = new HashSet<>();
        Set<MemberId> leaving = new HashSet<>();
        Set<ViewId> seen = new HashSet<>();
        for (Event event : history.events()) {
            if (event instanceof Event.Leaving) {
                leaving.add(event.at());
                ended.add(event.at());
            } else if (event instanceof Event.Ended || event instanceof Event.Stopped) {
                ended.add(event.at());
            } else if (event instanceof Event.Adopted && !leaving.contains(event.at())) {
                ended.remove(event.at());
            } else if (event instanceof Event.Began began) {
                current.put(event.at(), began.view());
                seen.add(ViewId.of(began.view()));
            } else if (event instanceof Event.Installed installed) {
                View last = current.put(event.at(), installed.view());
                if (seen.add(ViewId.of(installed.view())) && last != null && !permits(last, installed.view(), ended)) {
                    return Optional.of(
                            installed.view() + " follows " + last + ", of which only " + ended + " had ended");
                }
            }
        }
        return Optional.empty();
    }

    private static boolean permits(View last, View next, Set<MemberId> ended) {
        long stay = last.members().stream().filter(m -> next.contains(m.id())).count();
        long silent = last.members().stream()
                .filter(m -> !next.contains(m.id()) && !ended.contains(m.id()))
                .count();
        boolean sameTimeline = last.timeline() == next.timeline();
        return last.policy() != View.Policy.MAJORITY || !sameTimeline || stay > silent && next.size() <= 2 * stay;
    }
}
