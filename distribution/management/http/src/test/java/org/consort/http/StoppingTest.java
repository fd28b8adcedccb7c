package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.servlet.http.HttpServletRequest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consort.commands.ApiRequest;
import org.consort.commands.NodeServices;
import org.consort.commands.Problem;
import org.consort.commands.Refusals;
import org.consort.internal.osgi.OpenGroup;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the response to a write that is still in flight when the server stops or the group is removed. */
class StoppingTest {

    @RegisterExtension
    static final ConsortExtension CONSORT = ConsortExtension.withMembers(1);

    private final NodeServices node = new NodeServices();
    private final Exchanges exchanges = new Exchanges();

    @Test
    void stopping_server_answers_pending_requests_with_an_unknown_outcome() {
        exchanges.begin();
        CompletableFuture<Integer> status = request()
                .inTime(new CompletableFuture<>())
                .handle((result, failure) -> {
                    exchanges.end();
                    return Problem.of(failure).response().status();
                });

        exchanges.stop(0);

        assertEquals(Problem.UNKNOWN, status.getNow(0));
    }

    @Test
    void timeout_reports_an_unknown_outcome_even_after_the_group_is_removed() {
        ApiRequest request = request();
        node.removeGroup(new OpenGroup(request.group()));

        assertEquals(Problem.UNKNOWN, Refusals.late(request).response().status());
    }

    private ApiRequest request() {
        node.addGroup(new OpenGroup(CONSORT.group("a")));

        Object request = Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HttpServletRequest.class},
                (self, method, arguments) -> null);
        return new ApiRequest(
                new HttpCaller(
                        (HttpServletRequest) request,
                        Duration.ofSeconds(30),
                        new AuditLog(),
                        exchanges,
                        exchanges.parsedMemoryOf((HttpServletRequest) request)),
                node.extensions().routes().find("POST", "/v1/groups/test/messages"),
                null,
                new byte[0],
                node);
    }
}
