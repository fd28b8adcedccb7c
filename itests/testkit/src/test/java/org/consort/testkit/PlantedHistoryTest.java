package org.consort.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import java.util.function.UnaryOperator;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.ExactlyOnceAcrossEpochs;
import org.consort.testkit.check.History;
import org.consort.testkit.check.Liveness;
import org.consort.testkit.check.OutcomeTruth;
import org.consort.testkit.check.Property;
import org.consort.testkit.check.TransferEqualsReplay;
import org.consort.testkit.sequencer.Bug;
import org.consort.testkit.sequencer.SequencerFactory;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the checkers for the host's guarantees. The tests take the history of a correct run and falsify one kind of
 * event in it.
 */
class PlantedHistoryTest {

    private History good = new History(new History.Rules(true, false));

    @BeforeEach
    void record_a_correct_run_with_a_joiner() {
        Schedule schedule = Schedule.quiet(4, 3).faults(Schedule.at(100, new Fault.Join("d")));
        good = ProtocolSim.run(new SequencerFactory(Bug.NONE), schedule).history();
        assertEquals(Optional.empty(), Property.firstViolation(good));
    }

    @Test
    void transfer_equals_replay_catches_a_joiner_with_a_wrong_state() {
        caught(
                new TransferEqualsReplay(),
                event -> event instanceof Event.Adopted a && a.at().name().equals("d")
                        ? new Event.Adopted(a.at(), a.lastIndex(), a.state() + 1)
                        : event);
    }

    @Test
    void transfer_equals_replay_catches_a_replica_that_drifts() {
        caught(
                new TransferEqualsReplay(),
                event -> event instanceof Event.Delivered d && d.at().name().equals("b")
                        ? new Event.Delivered(
                                d.at(), d.tag(), d.index(), d.entries(), d.epoch(), d.state() + d.index() / 40)
                        : event);
    }

    @Test
    void exactly_once_catches_a_submission_delivered_in_two_epochs() {
        caught(
                new ExactlyOnceAcrossEpochs(),
                event -> event instanceof Event.Delivered d && d.at().name().equals("b")
                        ? new Event.Delivered(d.at(), d.tag(), d.index(), d.entries(), 2, d.state())
                        : event);
    }

    @Test
    void outcome_truth_catches_an_acknowledgement_with_a_wrong_receipt() {
        good.add(new Event.Settled(first().at(), first().tag(), acknowledged(first().index())));
        assertEquals(Optional.empty(), new OutcomeTruth().violation(good));
        Event.Delivered last = good.all(Event.Delivered.class).get(9);
        good.add(new Event.Settled(last.at(), last.tag(), acknowledged(last.index() + 1)));
        assertTrue(new OutcomeTruth().violation(good).isPresent());
    }

    @Test
    void outcome_truth_catches_a_rejected_submission_that_is_in_the_log() {
        Outcome<Receipt> rejected = new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "full");
        good.add(new Event.Settled(first().at(), first().tag(), rejected));
        assertTrue(new OutcomeTruth().violation(good).isPresent());
    }

    @Test
    void outcome_truth_catches_a_submission_with_two_outcomes() {
        good.add(new Event.Settled(first().at(), first().tag(), new Outcome.Unknown<>("left")));
        assertEquals(Optional.empty(), new OutcomeTruth().violation(good));
        good.add(new Event.Settled(first().at(), first().tag(), new Outcome.Unknown<>("left")));
        assertTrue(new OutcomeTruth().violation(good).isPresent());
    }

    @Test
    void liveness_catches_a_member_that_has_not_settled_at_the_end_of_the_run() {
        caught(
                new Liveness(),
                event -> event instanceof Event.FinalState s
                        ? new Event.FinalState(s.at(), Event.Status.UNSETTLED, "in another view")
                        : event);
    }

    @Test
    void wrong_outcome_recorded_before_a_new_timeline_starts_is_still_caught() {
        Event.Delivered last = good.all(Event.Delivered.class).get(9);
        good.add(new Event.Settled(last.at(), last.tag(), acknowledged(last.index() + 1)));
        View view = good.all(Event.Installed.class).get(0).view();
        View next = new View(
                view.timeline() + 1, 9, 999, view.policy(), view.quorumOf(), view.nextOrdinal(), view.members());
        MemberId other = good.alive().stream()
                .filter(member -> !member.equals(last.at()))
                .findFirst()
                .orElseThrow();
        good.add(new Event.Installed(other, next, 0));

        assertEquals(Optional.empty(), new OutcomeTruth().violation(good));
        String found = Property.firstViolation(good).orElseThrow();
        assertTrue(found.startsWith("OutcomeTruth"), found);
    }

    /** This property allows a prefix of a run to be checked on its own. */
    @Test
    void prefixes_of_a_correct_history_have_no_violations() {
        History part = new History(good.rules());
        for (Event event : good.events()) {
            part.add(event);
            if (part.events().size() % 16 == 0) {
                assertEquals(Optional.empty(), Property.firstViolation(part));
            }
        }
    }

    private static Outcome<Receipt> acknowledged(long index) {
        return new Outcome.Done<>(new Receipt(1, index), new Receipt(1, index));
    }

    private Event.Delivered first() {
        return good.all(Event.Delivered.class).get(0);
    }

    private void caught(Property property, UnaryOperator<Event> lie) {
        History bad = new History(good.rules());
        good.events().forEach(event -> bad.add(lie.apply(event)));
        assertTrue(property.violation(bad).isPresent());
    }
}
