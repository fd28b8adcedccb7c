package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;
import org.consort.View;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.Frame;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.BypassContext;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VotingContext;
import org.consort.spi.transport.Channel;
import org.consort.testkit.check.Linearizability;
import org.consort.testkit.check.Liveness;
import org.consort.testkit.check.Property;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests linearizable reads with both protocols, and verifies that the checkers detect protocols that answer reads
 * incorrectly.
 */
class ReadsTest {

    private static final int MAX_SEEDS = 300;

    @FixedSeeds(300)
    void ring_protocol_without_the_host_violates_no_property_under_random_faults_with_fixed_seeds(Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.READS::pass);
    }

    @FixedSeeds(300)
    void quorum_protocol_without_the_host_violates_no_property_under_random_faults_with_fixed_seeds(Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.READS::pass);
    }

    @FixedSeeds(100)
    void simulated_groups_on_the_ring_violate_no_property_under_random_faults_with_fixed_seeds(Seeds.Chunk seeds) {
        seeds.forEach(RingRuns.READERS::pass);
    }

    @FixedSeeds(100)
    void simulated_groups_that_change_their_protocol_violate_no_property_under_random_faults_with_fixed_seeds(
            Seeds.Chunk seeds) {
        seeds.forEach(QuorumRuns.READERS::pass);
    }

    @Test
    @Tag("full")
    void reads_in_both_protocols_stay_linearizable_under_random_faults_with_fresh_seeds() {
        int count = 40;
        Seeds.fresh("ring READS", count).forEach(RingRuns.READS::pass);
        Seeds.fresh("quorum READS", count).forEach(QuorumRuns.READS::pass);
    }

    /** Bugs that are planted in a protocol. */
    private enum Bug {
        /** Answers a read from the member's local state, without contacting any other member. */
        ASKS_NOBODY,
        /**
         * Answers a read from the local state at a member that considers itself the leader, although it may have been
         * deposed.
         */
        LEADS_BY_ITS_OWN_WORD,
        /** Answers reads before it has delivered the entries that they must see. */
        ANSWERS_BEFORE_DELIVERY,
        /** Drops the pending reads when a view is installed. */
        FORGETS_AT_VIEWS
    }

    @Test
    void checker_detects_a_read_answered_without_contacting_other_members_in_both_protocols() {
        caught(new Linearizability(), new Planted(new RingFactory(), Bug.ASKS_NOBODY));
        caught(new Linearizability(), new Planted(new QuorumFactory(), Bug.ASKS_NOBODY));
    }

    @Test
    void checker_detects_a_read_answered_by_a_deposed_leader() {
        caught(new Linearizability(), new Planted(new QuorumFactory(), Bug.LEADS_BY_ITS_OWN_WORD));
    }

    @Test
    void checker_detects_a_read_answered_before_delivery_in_both_protocols() {
        caught(new Linearizability(), new Planted(new RingFactory(), Bug.ANSWERS_BEFORE_DELIVERY));
        caught(new Linearizability(), new Planted(new QuorumFactory(), Bug.ANSWERS_BEFORE_DELIVERY));
    }

    @Test
    void checker_detects_a_read_lost_in_a_view_change_in_both_protocols() {
        caught(new Liveness(), new Planted(new RingFactory(), Bug.FORGETS_AT_VIEWS));
        caught(new Liveness(), new Planted(new QuorumFactory(), Bug.FORGETS_AT_VIEWS));
    }

    private static void caught(Property property, ProtocolFactory planted) {
        for (long seed = 1; seed < MAX_SEEDS; seed++) {
            Schedule any = Runs.reading(RandomSchedules.of(seed));
            Schedule schedule = any.policy() == View.Policy.LAST_SURVIVOR ? any.policy(View.Policy.MAJORITY) : any;
            Optional<String> violation = property.violation(
                    ProtocolSim.runOnce(planted, schedule, Trace.none()).history());
            if (violation.isPresent()) {
                return;
            }
        }
        assertTrue(false, property.getClass().getSimpleName() + " does not catch " + planted);
    }

    /** Wraps a correct protocol, and plants the given bug in it. */
    private record Planted(ProtocolFactory sound, Bug bug) implements ProtocolFactory {
        @Override
        public String type() {
            return sound.type();
        }

        @Override
        public void validate(Settings settings, View view) {
            sound.validate(settings, view);
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            FlawedContext bent = new FlawedContext(context, bug);
            Protocol machine = sound.create(settings, self, bent);
            return (Protocol) Proxy.newProxyInstance(
                    Protocol.class.getClassLoader(), machine.getClass().getInterfaces(), (proxy, method, arguments) -> {
                        if (method.getName().equals("readIndex")) {
                            return bent.readIndex(machine, (Long) arguments[0], (Long) arguments[1]);
                        }
                        try {
                            return method.invoke(machine, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }
    }

    /** Wraps the protocol's context and injects the bug into the protocol's calls. */
    private static final class FlawedContext implements VotingContext, BypassContext {
        private final ProtocolContext context;
        private final Bug bug;
        private final Set<Long> open = new HashSet<>();
        private long last;

        private FlawedContext(ProtocolContext context, Bug bug) {
            this.context = context;
            this.bug = bug;
        }

        boolean readIndex(Protocol machine, long token, long nowNanos) {
            boolean leads = "leader".equals(machine.statistics().text("quorum.role", ""));
            if (bug == Bug.ASKS_NOBODY || bug == Bug.LEADS_BY_ITS_OWN_WORD && leads) {
                context.readable(token, last);
                return true;
            }
            open.add(token);
            return machine.readIndex(token, nowNanos);
        }

        @Override
        public Channel.Offer send(MemberId to, Frame frame) {
            return context.send(to, frame);
        }

        @Override
        public Frame newFrame() {
            return context.newFrame();
        }

        @Override
        public void deliver(Block block, long firstIndex) {
            if (bug == Bug.ANSWERS_BEFORE_DELIVERY) {
                open.forEach(token -> context.readable(token, last));
                open.clear();
            }
            context.deliver(block, firstIndex);
            last = Math.max(last, firstIndex);
        }

        @Override
        public void install(View view) {
            if (bug == Bug.FORGETS_AT_VIEWS) {
                open.clear();
            }
            context.install(view);
        }

        @Override
        public void excluded(String why) {
            context.excluded(why);
        }

        @Override
        public void stalled(String why) {
            context.stalled(why);
        }

        @Override
        public void collected(Tally tally) {
            ((VotingContext) context).collected(tally);
        }

        @Override
        public void includes(MemberId member) {
            ((BypassContext) context).includes(member);
        }

        @Override
        public void bypassed(List<MemberId> members) {
            ((BypassContext) context).bypassed(members);
        }

        @Override
        public boolean recordExclusion(Collection<MemberId> members) {
            return context.recordExclusion(members);
        }

        @Override
        public boolean isOver() {
            return context.isOver();
        }

        @Override
        public void readable(long token, long index) {
            if (open.remove(token)) {
                context.readable(token, index);
            }
        }

        @Override
        public void complain(MemberId peer, String why) {
            context.complain(peer, why);
        }
    }
}
