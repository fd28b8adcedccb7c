package org.consort.simulation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimMachine.Module;

/**
 * The operator of an {@link OperatorRun} starts and stops two versions of every module in random order, and requests
 * stack changes in the meantime. Then the operator installs only the modules that the group needs. Besides the usual
 * rules, two more are checked. <em>Highest</em>: every node uses the highest version. <em>Released</em>: no bundle is
 * called after it has stopped.
 */
final class ModuleTasks {

    /** The pauses between two steps. The longest pause exceeds {@code replace.limit.ms} at half of the nodes. */
    private static final List<Long> PAUSES_MILLIS = List.of(0L, 0L, 1L, 20L, 20L, 300L, 300L, 300L, 2_500L);

    private final OperatorRun run;
    private final OperatorRules rules;
    private final SeededRandom random;
    private final List<SimMachine> roster;
    private final List<CompletableFuture<Void>> commands = new ArrayList<>();

    /** One check for each stack change request, which returns true once that request has finished. */
    private final List<BooleanSupplier> requests = new ArrayList<>();

    ModuleTasks(OperatorRun run, OperatorRules rules, SeededRandom random, List<SimMachine> roster) {
        this.rules = rules;
        this.run = run;
        this.random = random;
        this.roster = roster;
    }

    /**
     * Starts and stops module versions at random, and requests stack changes in between.
     *
     * @param stacks the stacks that the operator may request
     */
    void shuffle(List<ProtocolStack> stacks) {
        // Most changes affect the same module or the same node, so that both versions of a module are sometimes
        // missing.
        SimMachine usualMachine = random.pick(roster);
        Module usualModule = anyModule();
        for (long steps = random.between(4, 24); steps > 0; steps--) {
            SimMachine machine = random.chance(0.5) ? usualMachine : random.pick(roster);
            if (random.chance(0.25)) {
                ProtocolStack next = random.pick(stacks);
                run.tell(machine.name() + " asks for " + next);
                machine.group().ifPresent(group -> {
                    CompletableFuture<Object> answered = new CompletableFuture<>();
                    machine.execute(
                            () -> Outcome.of(group.admin().changeStack(next)).thenAccept(answered::complete));
                    requests.add(() -> answered.isDone() || !machine.group().equals(Optional.of(group)));
                });
            } else {
                toggle(machine, random.chance(0.5) ? usualModule : anyModule());
            }
            run.pass(random.pick(PAUSES_MILLIS));
        }
    }

    private Module anyModule() {
        Fault.Part part = random.pick(List.of(Fault.Part.values()));
        return random.pick(
                modules().stream().filter(each -> each.part() == part).toList());
    }

    private List<Module> modules() {
        return roster.get(0).modules();
    }

    private void toggle(SimMachine machine, Module module) {
        int version = (int) random.between(1, 2);
        boolean stops = machine.versions(module).contains(version);
        run.tell(machine.name() + (stops ? " stops " : " starts ") + module.name() + " " + version);
        // Reset the rule Honest, as after an outage. This change may cause refusals for a few seconds before a status
        // condition explains them.
        rules.healed();
        commands.add(stops ? machine.uninstall(module, version) : machine.install(module, version));
    }

    /** Installs a random version of each module that the group needs, on the nodes that lack the module. */
    void installNeeded() {
        for (Module module : modules()) {
            for (SimMachine machine : roster) {
                if (machine.runs() && machine.versions(module).isEmpty() && isNeeded(module)) {
                    int version = (int) random.between(1, 2);
                    run.tell(machine.name() + " needs " + module.name() + " " + version);
                    commands.add(machine.install(module, version));
                }
            }
        }
    }

    boolean hasAllAnswers() {
        return requests.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    /**
     * Returns true if the group needs this module. If no node is a member, the protocol may be recorded only in a log
     * or a retained state, and the node's status then names it.
     */
    private boolean isNeeded(Module module) {
        List<Group> groups =
                roster.stream().flatMap(each -> each.group().stream()).toList();
        return module.part() != Fault.Part.PROTOCOL
                || groups.stream()
                        .filter(group -> group.state() != Group.State.JOINING)
                        .max(Comparator.comparingLong(Group::epoch))
                        .map(group -> group.stack().protocol().equals(module.name()))
                        .orElseGet(() -> groups.stream()
                                .anyMatch(group -> group.stateDetail().contains("protocol '" + module.name() + "'")));
    }

    /** Checks the rules Highest and Released, after the group has healed. */
    void check(ProtocolStack stack) {
        commands.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        for (SimMachine machine : roster) {
            for (Module module : modules()) {
                if (module.part() != Fault.Part.PROTOCOL || module.name().equals(stack.protocol())) {
                    run.await(
                            "Highest: " + machine.name() + " uses the highest version of " + module.name(),
                            () -> machine.usesHighestVersion(module));
                }
            }
            if (!machine.usedAfterStop().isEmpty()) {
                throw new AssertionError("Released: " + machine.name() + " has called " + machine.usedAfterStop());
            }
        }
    }
}
