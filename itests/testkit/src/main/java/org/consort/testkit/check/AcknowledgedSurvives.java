package org.consort.testkit.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.testkit.check.ViewSegment.ViewId;

/**
 * Checks that no acknowledged submission is lost if only a minority of a view dies before the next view. Every member
 * must have the submission in its state at the end of the run, whichever timeline it is on and however it obtained its
 * state. In a durable group, any number of members may die.
 *
 * <p>A group cannot weaken this guarantee by shrinking: for this check, a new view replaces the previous view only if
 * the members that stay outnumber the live members that it excludes. There is no guarantee if an operator lets two
 * sides continue, by force or with the policy {@code last-survivor}.
 */
public final class AcknowledgedSurvives implements Property {

    @Override
    public Optional<String> violation(History history) {
        if (history.rules().divergent()) {
            return Optional.empty();
        }
        Set<SubmissionTag> promised = new LinkedHashSet<>();
        Deaths deaths = new Deaths();
        States states = new States();
        for (Event event : history.events()) {
            deaths.take(event);
            states.take(event);
            if (!history.rules().durable() && !deaths.areMinority()) {
                promised.clear();
            } else if (event instanceof Event.Settled settled
                    && settled.tag().level() == Delivery.ATOMIC
                    && settled.outcome() instanceof Outcome.Done) {
                promised.add(settled.tag());
            } else if (event instanceof Event.FinalState end && end.status() == Event.Status.SETTLED) {
                Set<SubmissionTag> lost = new LinkedHashSet<>(promised);
                lost.removeAll(states.contentAt(end.at()));
                if (!lost.isEmpty()) {
                    return Optional.of(end.at() + " lacks " + lost.size() + " acknowledged submissions, first "
                            + lost.iterator().next());
                }
            }
        }
        return Optional.empty();
    }

    /**
     * True if a group that is not durable may have lost its state, because at least half of its last view has died or
     * left.
     */
    public static boolean permitsLoss(History history) {
        Deaths deaths = new Deaths();
        history.events().forEach(deaths::take);
        return !deaths.areMinority();
    }

    /** Tracks the view that the guarantee refers to, and the members that have died or left. */
    private static final class Deaths {
        private final Set<ViewId> views = new HashSet<>();
        private final Set<MemberId> known = new HashSet<>();
        private final Set<MemberId> dead = new HashSet<>();
        private Optional<View> view = Optional.empty();
        private boolean areMinority = true;

        void take(Event event) {
            known.add(event.at());
            if (event instanceof Event.Began began) {
                enter(began.view());
            } else if (event instanceof Event.Installed installed) {
                enter(installed.view());
            } else if (event instanceof Event.Leaving
                    || event instanceof Event.Ended ended && ended.how() != Event.How.EXCLUDED) {
                // Mark all incarnations of this node as dead, because the state that it retained from earlier
                // incarnations is lost too.
                known.stream().filter(id -> id.name().equals(event.at().name())).forEach(dead::add);
            } else {
                return;
            }
            areMinority =
                    view.isEmpty() || 2 * countAlive(view.get()) > view.get().size();
        }

        boolean areMinority() {
            return areMinority;
        }

        private void enter(View next) {
            if (views.add(ViewId.of(next))
                    && view.map(last -> replaces(next, last)).orElse(true)) {
                view = Optional.of(next);
            }
        }

        /**
         * Returns true if the next view replaces the last view as the view that the guarantee refers to. Members are
         * compared by name, because a node may have rejoined as a new incarnation.
         */
        private boolean replaces(View next, View last) {
            long stay = last.members().stream()
                    .filter(member -> next.member(member.name()).isPresent())
                    .count();
            long leftOut = last.members().stream()
                    .filter(member -> next.member(member.name()).isEmpty() && !dead.contains(member.id()))
                    .count();
            return stay > leftOut && (next.timeline() != last.timeline() || next.number() > last.number());
        }

        private long countAlive(View of) {
            return of.members().stream()
                    .filter(member -> !dead.contains(member.id()))
                    .count();
        }
    }

    /**
     * Tracks which submissions the state of each process contains. A digest identifies one sequence of submissions,
     * regardless of which process applied them.
     */
    private static final class States {
        private record Step(long before, SubmissionTag tag) {}

        private final Map<MemberId, Long> current = new HashMap<>();
        private final Map<Long, Step> steps = new HashMap<>();

        void take(Event event) {
            if (event instanceof Event.Adopted adopted) {
                current.put(event.at(), adopted.state());
            } else if (event instanceof Event.Delivered delivered
                    && delivered.tag().level() == Delivery.ATOMIC) {
                steps.putIfAbsent(delivered.state(), new Step(current.getOrDefault(event.at(), 0L), delivered.tag()));
                current.put(event.at(), delivered.state());
            }
        }

        Set<SubmissionTag> contentAt(MemberId process) {
            Set<SubmissionTag> content = new HashSet<>();
            Step step = steps.get(current.getOrDefault(process, 0L));
            while (step != null && content.add(step.tag())) {
                step = steps.get(step.before());
            }
            return content;
        }
    }
}
