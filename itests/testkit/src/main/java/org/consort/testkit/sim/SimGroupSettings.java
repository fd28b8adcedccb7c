package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.GroupSettings;
import org.consort.View;

/** The settings of a {@link ClusterSim}'s group. */
final class SimGroupSettings {

    private SimGroupSettings() {}

    static GroupSettings group(ClusterSim.Plan plan, Schedule schedule, String node) {
        GroupSettings group =
                GroupSettings.named("orders").protocol(plan.protocol().type()).transport(SimTransport.TYPE);
        group = group.seeds(seeds(plan, schedule, node).toArray(new String[0]))
                .with(
                        "policy",
                        schedule.policy()
                                .name()
                                .toLowerCase(java.util.Locale.ROOT)
                                .replace('_', '-'))
                .with("suspicion.timeout.ms", "250")
                .with("heartbeat.ms", "40")
                .with("join.retry.ms", "40")
                .with("bootstrap.delay.ms", "0")
                .with("damping.ms", "50")
                .with("replace.limit.ms", "2000");
        if (schedule.policy() == View.Policy.STATIC) {
            List<String> names = new ArrayList<>();
            for (int i = 0; i < schedule.members(); i++) {
                names.add(RandomSchedules.name(i));
            }
            group = group.with("static.members", String.join(",", names));
        }
        for (Map.Entry<String, String> setting : plan.settings().entrySet()) {
            group = group.with(setting.getKey(), setting.getValue());
        }
        for (Map.Entry<String, String> setting : schedule.settings().entrySet()) {
            group = group.with(plan.protocol().type() + "." + setting.getKey(), setting.getValue());
        }
        return group;
    }

    private static List<String> seeds(ClusterSim.Plan plan, Schedule schedule, String node) {
        SeededRandom random = new SeededRandom(schedule.seed() ^ node.hashCode());
        if (plan.seeds() == ClusterSim.SeedLists.CONTRADICTORY) {
            return contradictorySeeds(node, schedule.members(), random);
        }
        List<String> seeds = new ArrayList<>();
        for (int i = 0; i < ClusterSim.MAX_NODES; i++) {
            if (i == 0 || plan.seeds() == ClusterSim.SeedLists.COMPLETE || random.chance(0.2)) {
                seeds.add(SimContext.address(SimTransport.TYPE, RandomSchedules.name(i)));
            }
        }
        return seeds;
    }

    private static List<String> contradictorySeeds(String node, int members, SeededRandom random) {
        boolean isFirst = node.equals(RandomSchedules.name(0)) || random.chance(0.5);
        List<String> names = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            if (!RandomSchedules.name(i).equals(node) && (i == 0 || isFirst || random.chance(0.3))) {
                names.add(random.below(names.size() + 1), RandomSchedules.name(i));
            }
        }
        names.add(isFirst ? 0 : names.size(), node);
        return names.stream()
                .map(name -> SimContext.address(SimTransport.TYPE, name))
                .toList();
    }
}
