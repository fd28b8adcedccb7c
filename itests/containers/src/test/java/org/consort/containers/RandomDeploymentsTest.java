package org.consort.containers;

import static org.consort.containers.ThirdPartyFeatures.EVENTS;
import static org.consort.containers.ThirdPartyFeatures.PROPERTIES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.consort.containers.FeatureNode.Behaviour;
import org.consort.containers.FeatureNode.Command;
import org.consort.processes.Await;
import org.consort.processes.HostNetwork;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random installations, updates and removals at five containers, while up to two of them are killed, paused or
 * partitioned. After each deployment, the test compares what the members run with the results that the submitters
 * received. The seed fixes the random choices, but not the timing.
 */
@Tag("outside")
@NeedsAddons
class RandomDeploymentsTest {

    private static final int DEPLOYMENTS = Integer.getInteger("consort.deployments", 200);
    private static final long SEED = Long.getLong("consort.seed", System.nanoTime());
    private static final int SIZE = 5;
    private static final int SUSPICION_MILLIS = 1000;

    /**
     * The approximate number of progress lines that an installation prints. A fault is injected after a random number
     * of lines below this limit.
     */
    private static final int PROGRESS_LINES = 19;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final Random random = new Random(SEED);
    private final Map<String, Integer> counts = new TreeMap<>();
    private Map<String, TestFeature> installed = Map.of();
    private long revision;
    private ThirdPartyFeatures features;
    private FeatureGroup group;
    private NodeFaults faults;

    /** The result of a deployment, as reported to the client that submitted it. */
    private enum Answer {
        COMMITTED,
        ROLLED_BACK,
        REFUSED,
        UNKNOWN;

        static Answer of(Result result) {
            if (result.code() == 0) {
                return COMMITTED;
            } else if (result.code() == FeatureNode.NO_ANSWER || result.output().contains("may have been executed")) {
                return UNKNOWN;
            } else if (result.output().contains("; rolled back: ")) {
                return ROLLED_BACK;
            }
            assertTrue(result.output().matches("(?s).*(rejected, nothing|not executed: ).*"), result.output());
            return REFUSED;
        }
    }

    /** A defect that is planted in a change to make it fail. */
    private enum Flaw {
        NONE,
        UNRESOLVED,
        THROWS,
        /** The health check fails at one member. The change may still succeed if that member leaves. */
        UNHEALTHY
    }

    /** A change of one feature. Without a next version, it is a removal. */
    private record Change(String verb, String name, Optional<TestFeature> next, Flaw flaw) {

        Command submit(FeatureNode submitter) throws IOException {
            return next.isEmpty()
                    ? submitter.begin("feature remove " + name)
                    : submitter.deploy(verb, next.get(), flaw == Flaw.UNHEALTHY ? "--timeout 1s" : "");
        }

        Map<String, TestFeature> appliedTo(Map<String, TestFeature> before) {
            Map<String, TestFeature> after = new TreeMap<>(before);
            after.compute(name, (key, previous) -> next.orElse(null));
            return after;
        }

        @Override
        public String toString() {
            return verb + " " + next.map(TestFeature::toString).orElse(name) + (flaw == Flaw.NONE ? "" : " " + flaw);
        }
    }

    @Test
    void after_random_deployments_and_faults_all_members_run_the_features_reported_as_committed() throws Exception {
        System.out.println("features: seed " + SEED + " (-Dconsort.seed), homes in " + folder);
        // Create the class data sharing archive, which shortens each restart.
        ConsortScript.run("prepare").expect(0);
        features = new ThirdPartyFeatures(folder);
        try (FeatureGroup members = new FeatureGroup(homes(), ProcessCluster.inNamespaces(SIZE))) {
            group = members;
            faults = new NodeFaults(group);
            group.bootstrap();
            for (int number = 1; number <= DEPLOYMENTS; number++) {
                deploy(number);
            }
            faults.heal();
            group.assertRuns(installed.values().toArray(TestFeature[]::new));
        } finally {
            System.out.println("features: seed " + SEED + ": " + counts);
        }
    }

    private List<TestHome> homes() throws IOException {
        List<String> addresses = IntStream.rangeClosed(1, SIZE)
                .mapToObj(host -> HostNetwork.address(host) + ":" + HostNetwork.PORT)
                .toList();
        List<TestHome> homes = TestHome.make(folder, addresses, "n1", "n2", "n3", "n4", "n5");
        for (TestHome home : homes) {
            home.addToGroup(
                    "suspicion.timeout.ms = " + SUSPICION_MILLIS, "damping.ms = 0", "security.unprotected = true");
        }
        return homes;
    }

    private void deploy(int number) throws Exception {
        long began = System.nanoTime();
        String view = group.awaitIdle(faults.healthy()).get("view");
        FeatureNode submitter = any(faults.healthy());
        Change change = change(number);
        System.out.println(number + ": " + change + " at " + submitter);
        Command command = change.submit(submitter);
        boolean disturbed = random.nextInt(5) < 2;
        if (disturbed) {
            disturb(command, submitter);
        }
        Result result = command.result();
        Answer answer = Answer.of(result);
        // On a busy machine, members are also suspected without a fault.
        checkAnswer(
                change, result, disturbed || !view.equals(submitter.position().get("view")));
        if (random.nextBoolean()) {
            faults.heal();
        }
        checkMembers(change, answer);
        count(change.verb());
        count(answer.name());
        System.out.println("    " + answer + " after " + (System.nanoTime() - began) / 1_000_000 + " ms");
    }

    // ---- changes

    private Change change(int number) throws IOException {
        String name = any(ThirdPartyFeatures.NAMES);
        if (installed.containsKey(name) && random.nextInt(3) == 0) {
            boolean isNeeded = name.equals(EVENTS) && installed.containsKey(PROPERTIES);
            return new Change("remove", name, Optional.empty(), isNeeded ? Flaw.UNRESOLVED : Flaw.NONE);
        }
        TestFeature next = features.version(name, number, random::nextInt);
        // Only the members that are present can veto a change, and two may be absent. A feature that does not resolve
        // must therefore fail at three or more of the five members.
        if (!name.equals(EVENTS) && random.nextInt(3) == 0) {
            next.where(any(List.of("role=worker", "zone=east")));
        }
        boolean lacksEvents = name.equals(PROPERTIES) && !installed.containsKey(EVENTS);
        Flaw flaw = lacksEvents ? Flaw.UNRESOLVED : addFlaw(next);
        return new Change(installed.containsKey(name) ? "update" : "install", name, Optional.of(next), flaw);
    }

    /** Plants a random flaw in one of five versions on average, and returns the flaw. */
    private Flaw addFlaw(TestFeature next) throws IOException {
        Flaw flaw = random.nextInt(5) > 0 ? Flaw.NONE : any(List.of(Flaw.UNRESOLVED, Flaw.THROWS, Flaw.UNHEALTHY));
        switch (flaw) {
            case UNRESOLVED -> next.importing("org.example.missing");
            case THROWS -> {
                for (FeatureNode node : group.nodes) {
                    node.order(next, Behaviour.THROW);
                }
            }
            case UNHEALTHY ->
                any(faults.healthy().stream()
                                .filter(node -> group.selects(next, node))
                                .toList())
                        .order(next, Behaviour.BE_UNHEALTHY);
            case NONE -> {}
        }
        return flaw;
    }

    // ---- faults

    /**
     * At a random point of the deployment, either injects faults into one or two members or heals the existing faults.
     */
    private void disturb(Command command, FeatureNode submitter) throws Exception {
        int lines = random.nextInt(PROGRESS_LINES);
        Await.until(
                "progress", () -> command.code().isDone() || progress(command) >= lines, command.output()::toString);
        String moment = moment(command);
        int spare = faults.healthy().size() - (SIZE / 2 + 1);
        if (random.nextInt(3) > spare) {
            faults.heal();
            count("return " + moment);
            return;
        }
        for (int victims = 1 + random.nextInt(4) / 3; victims > 0 && spare > 0; victims--, spare--) {
            NodeFaults.Fault fault = any(List.of(NodeFaults.Fault.values()));
            FeatureNode victim = any(faults.healthy());
            faults.inject(fault, victim);
            System.out.println("    " + fault + " " + victim + " " + moment);
            count(fault.name());
            count("fault " + moment);
        }
        endFaultsThatDelay(submitter);
    }

    /**
     * Sometimes ends the faults at about the time when the group detects them. Otherwise ends them only if they affect
     * the submitter, which cannot answer until it is back.
     */
    private void endFaultsThatDelay(FeatureNode submitter) throws Exception {
        if (random.nextInt(4) == 0) {
            faults.healAfter(Duration.ofMillis(random.nextInt(2 * SUSPICION_MILLIS)));
        } else if (faults.affects(submitter)) {
            group.awaitIdle(faults.healthy());
            faults.heal();
        }
    }

    /** Counts the command's progress lines. Only the first and the last of the transfer percentages are counted. */
    private static long progress(Command command) {
        return command.output()
                .toString()
                .lines()
                .filter(line -> !line.matches("transferred [2-9]0 %.*"))
                .count();
    }

    /** Returns the deployment phase that the submitter reported last. */
    private static String moment(Command command) {
        String output = command.output().toString();
        if (command.code().isDone()) {
            return "after the end";
        } else if (output.contains("committing") || output.contains("rolling back")) {
            return "after the decision";
        }
        return output.contains("starting") ? "while starting" : "before starting";
    }

    // ---- checks

    /** Checks that a flawed change does not commit, and that a valid change commits unless there was a fault. */
    private static void checkAnswer(Change change, Result result, boolean disturbed) {
        if (!disturbed) {
            Answer expected = change.flaw() == Flaw.NONE ? Answer.COMMITTED : Answer.ROLLED_BACK;
            assertEquals(expected, Answer.of(result), change + ": " + result.output());
        } else if (change.flaw() == Flaw.UNRESOLVED || change.flaw() == Flaw.THROWS) {
            assertNotEquals(Answer.COMMITTED, Answer.of(result), change + ": " + result.output());
        }
    }

    /**
     * Checks that the members run the expected features. If the submitter's outcome is unknown, the deployment history
     * decides what is expected.
     */
    private void checkMembers(Change change, Answer answer) throws Exception {
        List<FeatureNode> members = faults.healthy();
        Map<FeatureNode, Set<String>> inventories = group.idleInventories(members);
        long decided = Long.parseLong(group.awaitIdle(members).get("revision"));
        if (answer == Answer.COMMITTED || (answer == Answer.UNKNOWN && decided > revision)) {
            installed = change.appliedTo(installed);
            // The first revision is the time at which the group was bootstrapped.
            revision = revision == 0 ? Math.max(1, decided) : revision + 1;
        }
        assertEquals(List.of(), group.differences(inventories, installed.values()), change + ": " + answer);
        assertEquals(revision, decided, "the number of committed deployments");
        count("checks of " + members.size() + " members");
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }
}
