package org.consort.features.machine;

import static org.consort.feature.FeatureChange.install;
import static org.consort.feature.FeatureChange.remove;
import static org.consort.feature.FeatureChange.update;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.SecurityLevel;
import org.consort.feature.Deployment;
import org.consort.feature.Deployment.Phase;
import org.consort.feature.Deployment.Step;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureError;
import org.consort.features.machine.Cluster.Node;
import org.consort.spi.feature.DeploymentProgress;
import org.junit.jupiter.api.Test;

class DeploymentTest {

    private static final int JAR_BYTES = 20 * Jars.CHUNK_BYTES + 7;
    private static final FeatureArchive ONE = Cluster.feature("shop", 1, JAR_BYTES);
    private static final FeatureArchive TWO = Cluster.feature("shop", 2, 10);
    private static final String RUNS_ONE = "[g:shop:1]";
    private static final String RUNS_TWO = "[g:shop:2]";

    private Cluster cluster = Cluster.ready(3);

    @Test
    void an_installation_reaches_every_member_with_the_same_bytes_and_reports_its_progress() {
        List<Deployment> progress = new ArrayList<>();
        Deployment result = cluster.settled(cluster.node(1).features().submit(install(ONE), progress::add));

        assertTrue(result.succeeded());
        assertAllRun(RUNS_ONE);
        String sha256 = ONE.definition().bundles().get(0).sha256();
        for (Node node : cluster.nodes) {
            assertEquals(ONE.jar(sha256).orElseThrow(), node.disk.jars().get(sha256));
            assertEquals(List.of(result), node.features().history());
        }
        assertEquals(
                List.of(Phase.TRANSFERRING, Phase.INSTALLING, Phase.STARTING, Phase.COMMITTING),
                progress.stream().map(Deployment::phase).distinct().toList());
    }

    @Test
    void jar_that_the_group_already_has_is_not_sent_again() {
        assertEquals(JAR_BYTES, done(cluster.submit(install(ONE))).transferredBytes());
        assertEquals(
                0,
                done(cluster.submit(install(Cluster.feature("cart", 1, JAR_BYTES))))
                        .totalBytes());
    }

    @Test
    void the_jars_of_a_removed_feature_are_freed() {
        cluster.submit(install(ONE)).join();
        assertTrue(done(cluster.submit(remove("shop"))).succeeded());
        assertAllRun("[]");
        assertTrue(cluster.node(0).save().length < Jars.CHUNK_BYTES);
    }

    @Test
    void progress_of_a_removal_reports_stopping_instead_of_starting() throws InterruptedException {
        installOne();
        List<String> lines = new ArrayList<>();
        DeploymentProgress progress = new DeploymentProgress(cluster.node(0).features(), remove("shop"), lines::add);
        cluster.settle();

        assertTrue(progress.follow(Duration.ZERO));
        assertTrue(lines.containsAll(List.of("  m1: stopping", "  m1: stopped")), lines::toString);
        assertEquals(
                List.of(),
                lines.stream()
                        .filter(line -> line.matches(".*(starting|healthy).*"))
                        .toList());
    }

    @Test
    void jar_transfer_resumes_after_the_group_temporarily_rejected_it_as_busy() {
        CompletableFuture<Deployment> result = cluster.node(0).features().submit(install(ONE));
        cluster.orderNext();
        cluster.node(0).rejects = true;
        cluster.tick(3);
        assertEquals(Phase.TRANSFERRING, current().phase());

        cluster.node(0).rejects = false;
        cluster.tick(1);
        assertTrue(done(result).succeeded());
    }

    @Test
    void members_deployment_report_is_resubmitted_after_the_group_rejected_it_as_busy() {
        cluster.node(2).rejects = true;
        CompletableFuture<Deployment> result = cluster.submit(install(TWO));
        assertFalse(result.isDone());
        cluster.node(2).rejects = false;
        cluster.tick(1);
        assertTrue(done(result).succeeded());
    }

    @Test
    void no_member_starts_a_feature_if_one_member_fails_to_prepare_it() {
        cluster.node(1).fails = call -> call.startsWith("prepare");
        Deployment result = done(cluster.submit(install(ONE)));

        assertEquals(Phase.ROLLED_BACK, result.phase());
        assertEquals("m1: no prepare", result.reason());
        assertEquals(List.of(), cluster.calls("start"));
        assertEquals(List.of("m0 commit []", "m1 commit []", "m2 commit []"), cluster.calls("commit"));
    }

    @Test
    void a_dry_run_reports_every_member_and_changes_nothing() {
        assertTrue(done(cluster.submit(install(ONE).dryRun())).succeeded());
        cluster.node(0).fails = call -> call.startsWith("prepare");
        cluster.node(2).fails = call -> call.startsWith("prepare");
        Deployment result = done(cluster.submit(install(ONE).dryRun()));

        assertFalse(result.succeeded());
        assertEquals(List.of(Step.FAILED, Step.INSTALLED, Step.FAILED), steps(result));
        assertEquals(List.of(), cluster.calls("start"));
        assertEquals(List.of(), cluster.node(0).features().history());
    }

    @Test
    void feature_update_proceeds_one_member_at_a_time_with_the_primary_last() {
        installOne();
        cluster.node(2).primaries = 1;
        cluster.nodes.forEach(node -> node.hangs = call -> call.startsWith("start"));
        CompletableFuture<Deployment> result = cluster.submit(update(TWO));

        List<String> expected = new ArrayList<>();
        for (int next : new int[] {1, 0, 2}) {
            expected.add("m" + next + " start " + RUNS_TWO);
            assertEquals(expected, cluster.calls("start"));
            cluster.node(next).hanging.complete(null);
            cluster.settle();
        }
        assertTrue(done(result).succeeded());
    }

    @Test
    void after_a_failed_feature_update_the_updated_members_roll_back_one_at_a_time() {
        installOne();
        cluster.node(0).fails = call -> call.startsWith("start");
        cluster.nodes.forEach(node -> node.hangs = call -> call.startsWith("commit"));
        CompletableFuture<Deployment> result = cluster.submit(update(TWO));

        for (int back = 1; back <= 3; back++) {
            assertEquals(3 - back, Collections.frequency(cluster.running(), RUNS_TWO));
            cluster.nodes.forEach(node -> node.hanging.complete(null));
            cluster.settle();
        }
        assertEquals(List.of(Step.FAILED, Step.HEALTHY, Step.HEALTHY), steps(done(result)));
        assertAllRun(RUNS_ONE);
    }

    @Test
    void task_of_an_unresponsive_member_is_cancelled_and_the_deployment_is_rolled_back() {
        cluster.node(1).hangs = call -> call.startsWith("start");
        CompletableFuture<Deployment> result = cluster.submit(install(ONE).timeout(Duration.ofSeconds(5)));
        cluster.tick(14);
        assertFalse(result.isDone());

        cluster.tick(3);
        assertTrue(done(result).reason().startsWith("m1: did not answer"));
        assertTrue(cluster.node(1).hanging.isCancelled());
        assertAllRun("[]");
    }

    @Test
    void feature_update_is_rolled_back_when_a_member_crashes_while_starting_the_new_version() {
        installOne();
        cluster.node(2).hangs = call -> call.startsWith("start");
        CompletableFuture<Deployment> result = cluster.submit(update(TWO));
        cluster.crash(2);

        assertEquals(Phase.ROLLED_BACK, cluster.settled(result).phase());
        assertEquals(List.of("m2 start " + RUNS_TWO), cluster.calls("start"));
    }

    @Test
    void submitter_crash_during_the_transfer_is_recorded_and_frees_the_partial_jars() {
        CompletableFuture<Deployment> result = cluster.node(0).features().submit(install(ONE));
        for (int i = 0; i < 4; i++) {
            cluster.orderNext();
        }
        cluster.crash(0);
        cluster.settle();

        assertInstanceOf(Outcome.Unknown.class, Outcome.of(result).getNow(null));
        assertTrue(last().reason().contains("m0 left the group before it had sent"));
        assertTrue(cluster.node(0).save().length < Jars.CHUNK_BYTES);
    }

    @Test
    void deployment_completes_if_its_submitter_crashes_after_the_transfer() {
        cluster.node(0).hangs = call -> call.startsWith("prepare");
        cluster.submit(install(ONE));
        cluster.crash(0);
        cluster.settle();

        assertEquals(List.of(Step.LEFT, Step.HEALTHY, Step.HEALTHY), steps(last()));
        assertAllRun(RUNS_ONE);
    }

    @Test
    void deployment_is_rolled_back_if_its_only_selected_member_crashes_while_preparing() {
        cluster.node(2).hangs = call -> call.startsWith("prepare");
        CompletableFuture<Deployment> result = cluster.submit(install(ONE).where("name=m2"));
        cluster.crash(2);
        assertEquals(Phase.ROLLED_BACK, cluster.settled(result).phase());
    }

    @Test
    void feature_with_a_member_filter_is_stored_by_all_members_and_keeps_the_filter_when_updated() {
        cluster.submit(install(ONE).where("name=m1")).join();
        cluster.submit(update(TWO)).join();
        assertEquals(List.of("[]", RUNS_TWO, "[]"), cluster.running());
        assertEquals(cluster.node(1).disk, cluster.node(0).disk);

        cluster.submit(update(TWO).where("")).join();
        assertAllRun(RUNS_TWO);
    }

    @Test
    void joiner_retries_starting_the_features_and_is_ready_only_once_they_run() {
        installOne();
        Node joiner = cluster.join();
        joiner.fails = call -> true;
        joiner.attach();
        cluster.tick(12);
        assertTrue(joiner.features().whyNotReady().orElseThrow().endsWith("no commit"));
        assertEquals("no commit", cluster.node(0).features().members().get(3).problem());
        assertTrue(joiner.conditions().toString().matches(".*MODEL_FAILED.*no commit.*"));
        assertEquals(Map.of(), cluster.node(0).conditions());

        joiner.fails = call -> false;
        cluster.tick(5);
        assertEquals(Map.of(), joiner.conditions());
        assertEquals(Optional.empty(), joiner.features().whyNotReady());
        assertAllRun(RUNS_ONE);
    }

    @Test
    void node_reports_model_starting_while_its_features_start_and_after_its_deployer_has_stopped() {
        installOne();
        Node joiner = cluster.join();
        cluster.settle();
        assertEquals(Map.of(), joiner.conditions(), "a node without a runtime has no features to wait for");

        joiner.holds = true;
        Registration runtime = joiner.attach();
        assertTrue(joiner.conditions().toString().contains("MODEL_STARTING"), joiner.conditions()::toString);
        cluster.tick(3);
        assertTrue(joiner.conditions().toString().contains("MODEL_STARTING"), joiner.conditions()::toString);

        joiner.release();
        cluster.settle();
        assertEquals(Map.of(), joiner.conditions());

        runtime.close();
        cluster.settle();
        assertTrue(joiner.conditions().toString().contains("its deployer has stopped"), joiner.conditions()::toString);
    }

    @Test
    void joiner_is_not_ready_if_a_newer_feature_version_commits_before_it_has_reported_the_old_one() {
        installOne();
        Node joiner = cluster.join();
        joiner.holds = true;
        joiner.hangs = call -> call.contains(RUNS_TWO);
        joiner.attach();
        cluster.submit(update(TWO)).join();
        joiner.release();
        cluster.settle();
        assertTrue(joiner.features().whyNotReady().isPresent());
    }

    @Test
    void deployment_completes_when_a_members_model_bundle_is_replaced_or_its_runtime_is_detached() {
        cluster = new Cluster(3);
        List<Registration> attached = cluster.nodes.stream().map(Node::attach).toList();
        cluster.settle();
        cluster.node(1).hangs = call -> call.startsWith("prepare");
        cluster.node(2).hangs = call -> call.startsWith("prepare");
        CompletableFuture<Deployment> result = cluster.submit(install(ONE));

        cluster.replace(1, Node::attach);
        attached.get(2).close();
        assertEquals(List.of(Step.HEALTHY, Step.HEALTHY, Step.LEFT), steps(cluster.settled(result)));
    }

    @Test
    void a_bootstrap_node_restores_its_features_and_a_joiner_with_newer_ones_replaces_them() {
        installOne();
        var older = cluster.node(0).disk;
        cluster.submit(update(TWO)).join();
        var newer = cluster.node(0).disk;

        cluster = new Cluster(1);
        cluster.node(0).disk = older;
        cluster.node(0).attach();
        cluster.settle();
        assertAllRun(RUNS_ONE);

        Node joiner = cluster.join();
        joiner.disk = newer;
        cluster.node(0).fails = call -> call.startsWith("start");
        joiner.attach();
        cluster.tick(3);
        assertEquals(newer, joiner.disk, "a failed restore must not cost the only copy");
        assertTrue(joiner.features().whyNotReady().orElseThrow().contains("m0: no start"));

        cluster.node(0).fails = call -> false;
        cluster.tick(10);
        assertAllRun(RUNS_TWO);
    }

    @Test
    void group_that_continues_from_older_state_restores_its_lost_features_from_a_joiners_disk() {
        installOne();
        cluster.submit(update(TWO)).join();
        var newer = cluster.node(0).disk;

        cluster = Cluster.ready(1);
        installOne();
        cluster.changeTimeline();
        Node joiner = cluster.join();
        joiner.disk = newer;
        joiner.attach();
        cluster.settle();
        assertAllRun(RUNS_TWO);
    }

    @Test
    void features_from_a_later_bootstrap_win_over_an_older_disk_with_more_deployments() {
        installOne();
        cluster.submit(update(TWO)).join();
        var older = cluster.node(0).disk;

        cluster = new Cluster(1, 1_000);
        cluster.node(0).attach();
        cluster.settle();
        installOne();
        var newer = cluster.node(0).disk;

        cluster = new Cluster(2, 2_000);
        cluster.node(0).disk = newer;
        cluster.node(1).disk = older;
        cluster.nodes.forEach(Node::attach);
        cluster.settle();
        assertAllRun(RUNS_ONE);
    }

    @Test
    void bootstrap_node_that_cannot_read_its_stored_features_reports_it_and_rejects_deployments() {
        cluster = new Cluster(1);
        cluster.node(0).fails = "read"::equals;
        cluster.node(0).attach();
        cluster.settle();

        assertEquals(
                Optional.of("this node can't read the features on its disk, and keeps trying: no read"),
                cluster.node(0).features().whyNotReady());
        assertTrue(cluster.node(0).conditions().toString().matches(".*MODEL_FAILED.*no read.*"));
        assertTrue(cluster.submit(install(ONE)).isCompletedExceptionally());
    }

    @Test
    void after_a_deployment_a_joiner_adopts_the_groups_features_even_if_its_own_are_newer() {
        installOne();
        cluster.submit(update(TWO)).join();
        var newer = cluster.node(0).disk;

        cluster = Cluster.ready(1);
        installOne();
        Node joiner = cluster.join();
        joiner.disk = newer;
        joiner.attach();
        cluster.settle();
        assertAllRun(RUNS_ONE);
    }

    @Test
    void deployment_fails_if_any_member_does_not_accept_the_submitter_as_an_operator() {
        cluster.node(2).operators = "m2"::equals;
        assertTrue(done(cluster.submit(install(ONE))).reason().startsWith("m2: 'm0' is not in security.operators"));
        assertFalse(cluster.calls.contains("m2 prepare " + RUNS_ONE));

        cluster.node(0).operators = cluster.node(2).operators;
        assertRejected(FeatureError.NOT_ALLOWED, cluster.submit(install(ONE)));
    }

    @Test
    void in_an_unprotected_group_features_run_only_on_nodes_that_allow_unprotected_use() {
        cluster.security = SecurityLevel.NONE;
        assertRejected(FeatureError.NOT_ALLOWED, cluster.submit(install(ONE)));
        assertTrue(assertThrows(CompletionException.class, cluster.submit(install(ONE))::join)
                .getMessage()
                .contains("when you restart it"));

        cluster.allowsUnprotected = true;
        cluster.replace(0, Node::attach);
        assertTrue(done(cluster.submit(install(ONE))).reason().contains("security level none"));

        cluster.crash(2);
        cluster.crash(1);
        installOne();
        cluster.allowsUnprotected = false;
        Node joiner = cluster.join();
        joiner.attach();
        cluster.settle();
        assertEquals(List.of(), cluster.calls);
        assertTrue(joiner.features().whyNotReady().orElseThrow().contains("security level none"));
    }

    /** Leaves an unsigned feature in the group's state, as an attacker could at security level none. */
    private void installWithoutSecret(FeatureArchive feature) {
        List<String> secrets = cluster.secrets;
        cluster.secrets = List.of();
        cluster.submit(install(feature)).join();
        cluster.secrets = secrets;
    }

    @Test
    void unsigned_features_do_not_run_until_each_is_deployed_again_or_removed() {
        installWithoutSecret(ONE);
        installWithoutSecret(Cluster.feature("evil", 3, 10));
        cluster.join().attach();
        cluster.settle();
        cluster.tick(10);

        assertEquals(2, cluster.node(3).features().installed().features().size());
        assertTrue(cluster.calls.stream().allMatch(call -> call.endsWith("[]")), cluster.calls::toString);
        for (Node node : cluster.nodes) {
            assertTrue(node.features().whyNotReady().orElseThrow().contains("[g:evil:3, g:shop:1]"));
        }

        assertTrue(done(cluster.submit(update(ONE))).succeeded());
        assertEquals(Collections.nCopies(4, RUNS_ONE), cluster.running());
        assertTrue(done(cluster.submit(remove("evil"))).succeeded());
        assertAllRun(RUNS_ONE);
    }

    @Test
    void unsigned_feature_stays_installed_but_does_not_run_after_all_nodes_restart() {
        installWithoutSecret(Cluster.feature("evil", 3, 10));
        installOne();
        var disk = cluster.node(0).disk;

        cluster = new Cluster(1);
        cluster.node(0).disk = disk;
        cluster.node(0).attach();
        cluster.settle();

        assertEquals(RUNS_ONE, cluster.node(0).running);
        assertTrue(cluster.node(0).features().whyNotReady().orElseThrow().contains("[g:evil:3]"));
        assertTrue(done(cluster.submit(remove("evil"))).succeeded());
        assertAllRun(RUNS_ONE);
    }

    @Test
    void secret_rotation_signs_trusted_features_again_but_not_unsigned_features() {
        installOne();
        installWithoutSecret(Cluster.feature("evil", 3, 10));
        cluster.secrets = List.of("k1", "k2");
        cluster.tick(2);
        cluster.secrets = List.of("k2");

        Node joiner = cluster.join();
        joiner.attach();
        cluster.settle();

        assertEquals(RUNS_ONE, joiner.running);
    }

    @Test
    void unverified_feature_starts_when_its_signing_secret_is_added_back_to_the_keyring() {
        installOne();
        cluster.secrets = List.of("k2");
        Node joiner = cluster.join();
        joiner.attach();
        cluster.settle();
        assertEquals("[]", joiner.running);

        cluster.secrets = List.of("k2", "k1");
        cluster.tick(2);

        assertAllRun(RUNS_ONE);
    }

    @Test
    void deployment_is_rejected_if_inapplicable_selecting_no_member_too_large_or_concurrent() {
        assertRejected(FeatureError.NOT_INSTALLED, cluster.submit(update(ONE)));
        assertRejected(FeatureError.NOT_INSTALLED, cluster.submit(remove("shop")));
        assertRejected(
                FeatureError.NO_MEMBER_SELECTED, cluster.submit(install(ONE).where("role=wroker")));
        cluster.limitBytes = JAR_BYTES;
        cluster.replace(0, Node::attach);
        installOne();
        assertRejected(FeatureError.ALREADY_INSTALLED, cluster.submit(install(TWO)));
        assertRejected(FeatureError.LIMIT, cluster.submit(update(TWO)));

        cluster.node(1).hangs = call -> true;
        cluster.submit(remove("shop"));
        assertRejected(FeatureError.IN_PROGRESS, cluster.submit(remove("shop")));
    }

    @Test
    void documents_and_their_variables_count_against_the_memory_budget() {
        cluster.limitBytes = LocalRegistry.FROM_BUDGET;
        cluster.stateLimitBytes = 40_000;
        cluster.replace(0, Node::attach);
        String plain = "x".repeat(1000);

        cluster.submit(install(FeatureArchive.builder("g:a:1", plain).build()));
        assertEquals(16_000, cluster.reportedBytes);
        assertRejected(
                FeatureError.LIMIT,
                cluster.submit(install(
                        FeatureArchive.builder("g:b:1", plain + "${v}${v}").build())));
        assertRejected(
                FeatureError.LIMIT,
                cluster.submit(install(FeatureArchive.builder("g:b:1", plain)
                        .bundle("g:j:1", new byte[10_000])
                        .build())));

        cluster.stateLimitBytes = 0;
        cluster.submit(remove("a"));
        assertEquals(0, cluster.reportedBytes);
    }

    private void installOne() {
        assertTrue(done(cluster.submit(install(ONE))).succeeded());
        cluster.calls.clear();
    }

    private void assertAllRun(String features) {
        assertEquals(Collections.nCopies(cluster.nodes.size(), features), cluster.running());
    }

    private static void assertRejected(FeatureError error, CompletableFuture<Deployment> result) {
        assertEquals(Optional.of(error), Outcome.of(result).getNow(null).rejection());
    }

    private Deployment done(CompletableFuture<Deployment> result) {
        return cluster.settled(result);
    }

    private Deployment current() {
        return cluster.node(0).features().current().orElseThrow();
    }

    private Deployment last() {
        List<Deployment> history = cluster.node(0).features().history();
        return history.get(history.size() - 1);
    }

    private static List<Step> steps(Deployment deployment) {
        return deployment.members().stream().map(Deployment.MemberResult::step).toList();
    }

    @Test
    void joiner_does_not_run_a_feature_that_a_non_operator_submitted() {
        cluster.submit(install(ONE));
        Cluster.Node joiner = cluster.join();
        joiner.operators = "m2"::equals;
        joiner.attach();
        cluster.settle();

        assertEquals("[]", joiner.running);
        assertTrue(joiner.features().whyNotReady().orElseThrow().contains("submitted at 'm0'"));
    }
}
