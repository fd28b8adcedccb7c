package org.consort.simulation;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.host.ConsortNode;
import org.consort.simulation.SecurityRules.Configuration;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;

/**
 * Changes security levels and secrets for the operator of an {@link OperatorRun}, following {@code security-levels.md}.
 */
final class SecurityTasks {

    private enum Situation {
        RUNNING,
        STOPPED,
        ONE_ABSENT
    }

    final SecurityRules rules;
    private final OperatorRun run;
    private final SeededRandom random;
    private final SimSite site;
    private final SimMachine intruder;
    private Configuration current;
    private int impostors;

    SecurityTasks(OperatorRun run, SimSite site, SeededRandom random, SecurityRules rules) {
        this.run = run;
        this.random = random;
        this.rules = rules;
        this.site = site;
        this.intruder = site.machine("intruder");
        SecurityLevel level = random.pick(List.of(SecurityLevel.values()));
        this.current = Configuration.UNPROTECTED.withLevels(level, level);
        site.setWiretap(rules);
    }

    /** Gives a machine the group's current security configuration. */
    void provision(SimMachine machine) {
        rules.configure(machine, current);
    }

    /**
     * Changes the security level or the secret. Afterwards, an intruder tries to join with the previous configuration,
     * and an impostor tries to get a new node to join it.
     */
    void change(List<SimMachine> roster) {
        Configuration before = current;
        List<Configuration> steps =
                before.level() != SecurityLevel.NONE && random.chance(0.5) ? rotation() : transition();
        current = steps.get(steps.size() - 1);
        Situation situation = random.pick(List.of(Situation.values()));
        run.tell(situation + " from " + before + " through " + steps);
        boolean isLowering = current.level().isWeakerThan(before.level());
        if (situation == Situation.STOPPED) {
            run.stopAll();
            roster.forEach(this::provision);
            roster.forEach(run::start);
        } else if (situation == Situation.ONE_ABSENT && roster.size() > 2) {
            SimMachine absent = random.pick(roster);
            run.atOnce(List.of(absent), run::stop);
            rollOut(steps, roster.stream().filter(machine -> machine != absent).toList());
            bringBack(absent, before.level() == current.level());
        } else {
            List<MemberId> members = identities(roster);
            boolean hasFault = run.maybeInjectFault();
            rollOut(steps, roster);
            if (!hasFault && !isLowering && !identities(roster).equals(members)) {
                throw new AssertionError("the change has cost a member: " + members + " are now " + identities(roster));
            }
        }
        run.heal();
        rules.configure(intruder, before);
        intruder.start(run.settings(intruder).with("bootstrap", "never"));
        run.pass(1_500);
        intruder.kill(false);
        if (current.level() != SecurityLevel.NONE) {
            lureNewNode();
        }
    }

    /**
     * Starts a new node with the current configuration, while an impostor without the secret runs at the address of its
     * seed.
     */
    private void lureNewNode() {
        impostors++;
        SimMachine impostor = site.machine("impostor" + impostors);
        SimMachine lured = site.machine("lured" + impostors);
        rules.configure(impostor, Configuration.UNPROTECTED);
        provision(lured);
        impostor.start(run.settings(impostor).seeds(impostor.address()));
        lured.start(run.settings(lured).seeds(impostor.address()));
        run.pass(500);
        if (rules.fallsBack(lured)) {
            lured.kill(false);
            lured.start(run.settings(lured).seeds(impostor.address()));
        }
        run.pass(500);
        impostor.kill(false);
        lured.kill(false);
    }

    /**
     * Returns the steps of a secret rotation. Sometimes skips the first step, like a hasty operator who makes the new
     * secret the primary secret before all nodes have it.
     */
    private List<Configuration> rotation() {
        String old = current.secrets().get(0);
        String next = old + "1";
        return List.of(current.withSecrets(old, next), current.withSecrets(next, old), current.withSecrets(next))
                .subList(random.below(2), 3);
    }

    private List<Configuration> transition() {
        SecurityLevel next = random.pick(List.copyOf(EnumSet.complementOf(EnumSet.of(current.level()))));
        List<SecurityLevel> both = List.of(current.level(), next);
        return List.of(
                current.withLevels(Collections.max(both), Collections.min(both)), current.withLevels(next, next));
    }

    private void rollOut(List<Configuration> steps, List<SimMachine> machines) {
        for (Configuration step : steps) {
            for (SimMachine machine : machines) {
                rules.configure(machine, step);
                // Tighten the security in place if possible, and refresh the node otherwise, as a container does after
                // an edit.
                if (machine.group()
                        .filter(group -> !ConsortNode.tightenSecurity(group, run.settings(machine)))
                        .isPresent()) {
                    run.atOnce(List.of(machine), same -> run.refresh(machine, List.of(), 0));
                }
                run.pass(random.between(0, 700));
            }
            run.await(
                    "all nodes and links have " + step,
                    () -> machines.stream()
                            .allMatch(machine -> machine.group()
                                    .filter(group -> hasApplied(group, step))
                                    .isPresent()));
        }
    }

    private static boolean hasApplied(Group group, Configuration step) {
        String secret = step.level() == SecurityLevel.NONE ? "" : step.secrets().get(0);
        return group.state() == Group.State.ACTIVE
                && group.status().has(Group.Condition.Kind.SECURITY_TRANSITION) == (step.minimum() != step.level())
                && group.admin().security().secrets().equals(step.secrets())
                && group.admin().security().links().stream()
                        .allMatch(link ->
                                link.level() == step.level() && link.secret().equals(secret));
    }

    /**
     * Restarts the absent node, sometimes before it has the new configuration. If only the secret has changed, the node
     * then picks it up without another restart.
     */
    private void bringBack(SimMachine absent, boolean isOnlySecret) {
        if (random.chance(0.7)) {
            run.start(absent);
            run.await(
                    "the outdated node says why it is denied",
                    () -> absent.group().orElseThrow().stateDetail().contains("'security' setting and secrets"));
            run.pass(1_500);
            if (!isOnlySecret) {
                run.atOnce(List.of(absent), run::stop);
            }
        }
        provision(absent);
        run.start(absent);
    }

    private static List<MemberId> identities(List<SimMachine> machines) {
        return machines.stream()
                .map(machine -> machine.group().orElseThrow().self())
                .toList();
    }
}
