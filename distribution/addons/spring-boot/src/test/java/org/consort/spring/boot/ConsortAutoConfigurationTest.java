package org.consort.spring.boot;

import static org.consort.spring.boot.Applications.TOKEN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import net.javacrumbs.shedlock.core.LockProvider;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.objects.DistributedCounter;
import org.consort.processes.Await;
import org.consort.shedlock.ConsortLockProvider;
import org.consort.spring.integration.ConsortLockRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

@ExtendWith(OutputCaptureExtension.class)
class ConsortAutoConfigurationTest {

    private static final String MEMBER =
            "consort.node.name=n1 consort.transports.tcp.port=0 consort.group.seeds=127.0.0.1:1 ";

    @AutoClose
    private final Applications applications = new Applications();

    @Test
    void two_applications_in_local_mode_share_no_state_and_log_a_warning(CapturedOutput output) {
        var first = applications.start("");
        var second = applications.start(MEMBER + "consort.local=true");
        for (var context : List.of(first, second)) {
            assertEquals(
                    1,
                    DistributedCounter.of(context.getBean(Group.class), "starts")
                            .incrementAndGet());
            assertEquals("UP", context.getBean(Groups.class).status());
            assertEquals(ReadinessState.ACCEPTING_TRAFFIC, readiness(context));
            assertInstanceOf(ConsortLockRegistry.class, context.getBean(LockRegistry.class));
            assertInstanceOf(ConsortLockProvider.class, context.getBean(LockProvider.class));
        }
        assertTrue(output.getAll().contains("Consort runs one local member"));

        Groups closed = first.getBean(Groups.class);
        first.close();
        assertEquals("DOWN", closed.status());
        assertEquals("UP", second.getBean(Groups.class).status());
    }

    @Test
    void the_endpoint_changes_the_voters_of_a_durable_group(@TempDir Path data) throws Exception {
        var context = applications.start(MEMBER + Applications.credentials(data) + " consort.data=" + data
                + " consort.group.bootstrap=always consort.group.protocol=quorum consort.group.quorum.storage=durable");
        Group group = context.getBean(Group.class);
        Await.until(
                "it votes",
                () -> group.status().isReady() && !group.status().voters().isEmpty());
        ConsortEndpoint endpoint = context.getBean(ConsortEndpoint.class);

        assertEquals(
                Map.of("voters", List.of("n1")),
                endpoint.changeVoters("main", "voters", "n1", " n1, n1", TOKEN).getBody());
        assertEquals(
                403, endpoint.changeVoters("main", "voters", "n1", "n1", null).getStatus());
        var refusal = endpoint.changeVoters("main", "voters", null, "n1,n2", TOKEN);
        assertEquals(409, refusal.getStatus());
        assertTrue(String.valueOf(refusal.getBody()).contains("'n2' is not a member"));
        assertEquals(
                400, endpoint.changeVoters("main", "voters", "", null, TOKEN).getStatus());
        assertEquals(
                404, endpoint.changeVoters("main", "locks", "n1", "n1", TOKEN).getStatus());
        context.close();
    }

    @Test
    void application_starts_but_is_out_of_service_if_its_group_is_unreachable() {
        var context = applications.start(MEMBER);

        assertEquals("OUT_OF_SERVICE", context.getBean(Groups.class).status());
        assertEquals(ReadinessState.REFUSING_TRAFFIC, readiness(context));
        assertEquals(
                403,
                context.getBean(ConsortEndpoint.class).force("main", true, "").getStatus());
        assertEquals(
                503,
                context.getBean(ConsortEndpoint.class)
                        .list("main", "maps", null, null, null)
                        .getStatus());
    }

    @Test
    void a_durable_group_keeps_its_data_in_the_configured_directory(@TempDir Path data) {
        String durable = MEMBER.replace("seeds", "seeds[0]") + """
                consort.group.bootstrap=always consort.group.bootstrap.delay.ms=0 consort.group.protocol=quorum \
                consort.group.quorum.storage=durable consort.data=""" + data;
        for (int start = 1; start <= 2; start++) {
            try (var context = applications.start(durable)) {
                assertEquals(
                        start,
                        DistributedCounter.of(context.getBean(Group.class), "starts")
                                .incrementAndGet());
            }
        }
        assertTrue(Files.isDirectory(data.resolve("n1/log-main")));
    }

    @Test
    void the_group_is_named_after_the_application() {
        assertEquals(
                "shop",
                applications
                        .start("spring.application.name=shop")
                        .getBean(Group.class)
                        .name());
        assertEquals(
                "own",
                applications
                        .start(MEMBER + "spring.application.name=shop consort.group.name=own")
                        .getBean(Group.class)
                        .name());
    }

    @Test
    void different_application_names_with_invalid_characters_give_different_group_names() {
        assertNotEquals(
                applications
                        .start("spring.application.name=a/b")
                        .getBean(Group.class)
                        .name(),
                applications
                        .start("spring.application.name=a+b")
                        .getBean(Group.class)
                        .name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:1,192.0.2.1:7800", "tcp@[2001:db8::1]:7800", "dns:192.0.2.1:7800"})
    void startup_fails_if_seeds_are_remote_but_the_node_binds_to_loopback(String seeds, CapturedOutput output) {
        assertThrows(RuntimeException.class, () -> applications.start(MEMBER + "consort.group.seeds=" + seeds));

        assertTrue(output.getAll().contains("Correct consort.transports.tcp.bind"), output::getAll);
    }

    static class SecondGroup {
        @Bean(defaultCandidate = false)
        Group audit(Node node) {
            return node.join(GroupSettings.named("audit"));
        }
    }

    @Test
    void additional_group_bean_is_monitored_but_is_not_injected_by_default() {
        var context = applications.start("", SecondGroup.class);

        assertEquals("main", context.getBean(Group.class).name());
        assertEquals(
                Set.of("audit", "main"), context.getBean(Groups.class).details().keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "consrot.group.seeds=a:1", "consort.group.name=shop"})
    void outside_a_test_an_application_without_seeds_does_not_start(String properties, CapturedOutput output) {
        assertThrows(RuntimeException.class, () -> applications.startOutsideTest(properties));

        assertTrue(output.getAll().matches("(?s).*Correct consort.group.seeds.*consort.local=true.*"), output::getAll);
    }

    @Test
    void local_mode_overrides_only_seeds_with_a_lower_precedence(CapturedOutput output) {
        var alone = applications.startOutsideTest(MEMBER, "--consort.local=true");
        assertEquals("local", alone.getBean(Group.class).self().name());

        assertThrows(
                RuntimeException.class,
                () -> applications.startOutsideTest("consort.local=true", "--consort.group.seeds=127.0.0.1:1"));
        assertTrue(output.getAll().contains("Correct consort.local"), output::getAll);
    }

    @Test
    void test_without_seeds_runs_alone_whatever_else_is_set() {
        var context = applications.start("consort.group.security=encrypted");

        assertEquals("local", context.getBean(Group.class).self().name());
    }

    @ImportAutoConfiguration({ApplicationAvailabilityAutoConfiguration.class, ConsortAutoConfiguration.class})
    static class AutoConfigured {}

    @Test
    void readiness_replaces_that_of_spring_boot() {
        try (var context = new AnnotationConfigApplicationContext(AutoConfigured.class)) {
            assertInstanceOf(Readiness.class, context.getBean(ApplicationAvailability.class));
        }
    }

    private static ReadinessState readiness(ApplicationContext context) {
        return context.getBean(ApplicationAvailability.class).getReadinessState();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "gruop.seeds=a:1",
                "actuator.credentials=/no/file",
                "node.name=a/b",
                "node.name=",
                "group.quorum.storage=durable consort.group.protocol=quorum",
                "group.seeds=",
                "group.seeds=dns:shop",
                "group.seeds=${SEEDS}",
                "group.seed=a:1",
                "group.suspicion.timeout.ms=soon",
                "group.protocol=raft",
                "group.ring.resilience=x",
                "group.quorum.storage=durable",
                "group.database.limit.bytes=x",
                "group.security=encrypted",
                "group.security.secrets=/no/file",
                "transports.tcp.prot=1",
                "transports.tcp.port=70000",
                "transports.tcp.bind=192.0.2.1",
                "transports.tpc.port=1"
            })
    void invalid_property_fails_the_startup_with_a_failure_analysis_that_names_it(
            String property, CapturedOutput output) {
        assertThrows(RuntimeException.class, () -> applications.start(MEMBER + "consort." + property));

        String name = Pattern.quote("consort." + property.substring(0, property.indexOf('=')));
        assertTrue(
                output.getAll().matches("(?s).*FAILED TO START.*(Correct|Property:) " + name + "[;\\s].*"), property);
    }
}
