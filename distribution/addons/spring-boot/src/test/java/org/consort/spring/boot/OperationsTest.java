package org.consort.spring.boot;

import static java.util.Objects.requireNonNull;
import static org.consort.spring.boot.Applications.TOKEN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.consort.Registration;
import org.consort.junit.ConsortExtension;
import org.consort.processes.Await;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.endpoint.invoke.convert.ConversionServiceParameterValueMapper;
import org.springframework.boot.actuate.endpoint.web.EndpointMediaTypes;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpointDiscoverer;
import org.springframework.context.ApplicationContext;

/** Tests the Actuator's operations on services and version levels. The application is member "a". */
class OperationsTest {

    public interface Counter {
        int next();
    }

    private static final class Stepping implements Counter, Replicated {
        private final int step;
        private int count;

        Stepping(int step) {
            this.step = step;
        }

        @Override
        public int next() {
            count += step;
            return count;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            out.write(count);
        }

        @Override
        public void load(InputStream in) throws IOException {
            count = in.read();
        }
    }

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    @AutoClose
    private final Applications applications = new Applications();

    private ApplicationContext context;
    private ConsortEndpoint endpoint;
    private String group;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        context = applications.start(consort.group("a"), Object.class, Applications.credentials(folder));
        endpoint = context.getBean(ConsortEndpoint.class);
        group = consort.group("a").name();
    }

    private Services services(String member) {
        return consort.group(member).get(Services.class);
    }

    private Registration replicate(String member, int step) {
        return services(member)
                .replicate(Counter.class, "counter", new Stepping(step))
                .release("by " + step)
                .active();
    }

    private Registration ready(String member, int step) {
        Registration registration = replicate(member, step);
        services(member).ready("counter").join();
        return registration;
    }

    private int next() {
        return services("a").proxy(Counter.class, "counter").next();
    }

    private WebEndpointResponse<Map<String, Object>> post(String action, @Nullable Boolean force) {
        return endpoint.changeService(group, "services", "counter", action, force, TOKEN);
    }

    private static void assertAnswer(int status, String text, WebEndpointResponse<?> response) {
        String body = String.valueOf(response.getBody());
        assertEquals(status, response.getStatus(), body);
        assertTrue(body.contains(text), body);
    }

    @Test
    void actions_need_an_operators_token_and_all_but_a_checkpoint_need_a_confirmation() {
        for (String action : List.of("checkpoint", "promote", "accept", "remove")) {
            assertAnswer(403, "token", endpoint.changeService(group, "services", "counter", action, true, null));
            assertAnswer(
                    403, "token", endpoint.changeService(group, "services", "counter", action, true, "bob" + TOKEN));
            assertAnswer(409, "counter", post(action, true));
        }
        for (String action : List.of("promote", "accept", "remove")) {
            assertAnswer(400, "'force'", post(action, null));
            assertAnswer(400, "'force'", post(action, false));
        }
        assertAnswer(404, "[checkpoint, promote, accept, remove]", post("drop", true));
        assertAnswer(404, "'services'", endpoint.changeService(group, "maps", "counter", "remove", true, TOKEN));
        assertAnswer(404, "no group", endpoint.changeService("other", "services", "counter", "remove", true, TOKEN));
        assertAnswer(400, "name", endpoint.changeService(group, "services", "a b", "remove", true, TOKEN));
    }

    @Test
    void after_a_checkpoint_another_release_continues_and_a_service_without_replicas_can_be_removed() {
        ready("b", 1);
        assertEquals(1, next());
        assertAnswer(200, "{member=b, release=by 1, role=READY}", post("checkpoint", null));
        consort.kill("b");
        consort.awaitView("a", "c");

        Registration successor = ready("a", 10);
        assertEquals(11, next());
        assertAnswer(409, "close their registrations", post("remove", true));
        successor.close();
        Await.until(
                "it has no replica",
                () -> requireNonNull(services("a").list().get("counter"))
                        .replicas()
                        .isEmpty());

        assertAnswer(200, "{}", post("remove", true));
        assertAnswer(404, "no service", endpoint.service(group, "services", "counter"));
    }

    @Test
    void promotion_makes_the_release_of_the_standby_replica_serve() {
        ready("b", 1);
        ready("c", 1);
        ready("a", 10);
        assertEquals(1, next());
        assertAnswer(200, "{member=a, release=by 10, role=STANDBY}", endpoint.service(group, "services", "counter"));

        assertAnswer(200, "name=counter", post("promote", true));

        Await.until(
                "it serves",
                () -> String.valueOf(
                                endpoint.service(group, "services", "counter").getBody())
                        .contains("{member=a, release=by 10, role=READY}"));
        assertEquals(11, next());
    }

    @Test
    void replay_by_another_release_with_other_results_must_be_accepted_twice() {
        ready("b", 1);
        assertEquals(1, next());
        consort.kill("b");
        consort.awaitView("a", "c");
        replicate("a", 10);
        Await.until("it fails", () -> services("a").ready("counter").isCompletedExceptionally());

        assertAnswer(409, "differs", post("accept", true));
        assertAnswer(200, "role=READY", post("accept", true));

        assertEquals(20, next());
    }

    @Test
    void an_operator_can_raise_the_version_levels() {
        assertAnswer(403, "token", endpoint.raiseVersions(group, "versions", "raise", "bob" + TOKEN));
        assertAnswer(404, "versions/raise", endpoint.raiseVersions(group, "versions", "lower", TOKEN));

        WebEndpointResponse<Map<String, Object>> raised = endpoint.raiseVersions(group, "versions", "raise", TOKEN);

        assertAnswer(200, "module=host", raised);
        assertTrue(endpoint.groups()
                .toString()
                .contains("versions=" + requireNonNull(raised.getBody()).get("versions")));
    }

    @Test
    void spring_gives_each_operation_its_own_path() {
        var discoverer = new WebEndpointDiscoverer(
                context,
                new ConversionServiceParameterValueMapper(),
                EndpointMediaTypes.DEFAULT,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of());

        assertEquals(
                Set.of(
                        "GET consort",
                        "GET consort/{group}/{list}",
                        "GET consort/{group}/{list}/{name}",
                        "POST consort/{group}",
                        "POST consort/{group}/{list}",
                        "POST consort/{group}/{list}/{action}",
                        "POST consort/{group}/{list}/{name}/{action}"),
                discoverer.getEndpoints().stream()
                        .flatMap(each -> each.getOperations().stream())
                        .map(WebOperation::getRequestPredicate)
                        .map(request -> request.getHttpMethod() + " " + request.getPath())
                        .collect(Collectors.toSet()));
    }
}
