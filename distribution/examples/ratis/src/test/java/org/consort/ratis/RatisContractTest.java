package org.consort.ratis;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.View;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.protocol.ProtocolContract;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SurvivalPolicy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("full")
@Execution(ExecutionMode.CONCURRENT)
class RatisContractTest extends ProtocolContract {

    private final RatisFactory factory = new RatisFactory();

    @AfterAll
    void deleteFiles() throws InterruptedException {
        factory.awaitShutdown();
    }

    @Override
    protected ProtocolFactory factory() {
        return factory;
    }

    /**
     * Uses a small log in most runs. It is then compacted many times, so joiners receive snapshots and the group has to
     * wait for slow members.
     */
    @Override
    protected Map<String, String> settings(SeededRandom random, int members, View.Policy policy) {
        return random.chance(0.6) ? Map.of("log.bytes", "500000") : Map.of();
    }

    @Override
    protected SurvivalPolicy survival() {
        return left -> lacksMajority(left) || isChangeHalfReplicated(left);
    }

    /**
     * Returns true if a change of voters was only partly replicated, in which case Ratis may never elect a leader. For
     * example, leader a adds d, and dies when c and d have the joint configuration and d has the longest log. Then d
     * refuses to vote for c, and c for b, because the candidates' logs are shorter. Unlike Raft, Ratis also lets b
     * refuse d, which is not in b's configuration. The guide documents this limitation.
     */
    private static boolean isChangeHalfReplicated(List<SurvivalPolicy.Left> left) {
        List<List<List<String>>> configurations =
                left.stream().map(RatisContractTest::halves).distinct().toList();
        List<String> alive = left.stream().map(member -> member.id().toString()).toList();
        return configurations.size() > 1
                && configurations.stream()
                        .anyMatch(
                                halves -> halves.size() > 1 && !halves.stream().allMatch(alive::containsAll));
    }

    /** The voters of a member's configuration, and the former voters if the configuration is joint. */
    private static List<List<String>> halves(SurvivalPolicy.Left member) {
        return Stream.of("ratis.voters", "ratis.voters.former")
                .map(member.statistics()::list)
                .filter(half -> !half.isEmpty())
                .toList();
    }

    /**
     * Returns true if the survivors lack a majority in any survivor's configuration. Raft needs a majority of each half
     * of a configuration. Members may have different configurations, and any of them may have the longest log.
     */
    private static boolean lacksMajority(List<SurvivalPolicy.Left> left) {
        List<String> alive = left.stream().map(member -> member.id().toString()).toList();
        List<List<String>> halves =
                left.stream().flatMap(member -> halves(member).stream()).toList();
        // A member without a configuration is either starting, or is a joiner, which cannot continue without the
        // earlier members.
        boolean hasOnlyJoiners = halves.isEmpty()
                && left.stream().allMatch(member -> member.view().number() > 1);
        return hasOnlyJoiners
                || halves.stream()
                        .anyMatch(half ->
                                2 * half.stream().filter(alive::contains).count() <= half.size());
    }

    @Override
    protected Set<View.Policy> policies() {
        return Set.of(View.Policy.MAJORITY);
    }

    @Override
    protected int fewestSurvivors() {
        return 2;
    }
}
