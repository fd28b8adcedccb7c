package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the responses that clients get while other clients have used up the memory for bodies. */
class ExchangeTest {

    private static final int LARGE = 2 * BodyMemory.FREE_BYTES;

    private long nowNanos;
    private final Exchanges all = new Exchanges(() -> nowNanos);
    private int status;

    private <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    if (method.getName().equals("setStatus")) {
                        status = (int) arguments[0];
                    } else if (method.getName().equals("start")) {
                        ((Runnable) arguments[0]).run();
                    }
                    return results.get(method.getName());
                }));
    }

    private Exchange begin(String method) {
        ServletOutputStream out = new ServletOutputStream() {
            @Override
            public void write(int one) {}

            @Override
            public boolean isReady() {
                return false;
            }

            @Override
            public void setWriteListener(WriteListener listener) {}
        };
        HttpServletRequest request = stub(
                HttpServletRequest.class,
                Map.of(
                        "getMethod",
                        method,
                        "getLocalAddr",
                        "::1",
                        "getLocalPort",
                        1,
                        "getRemoteAddr",
                        "::1",
                        "getRemotePort",
                        2));
        HttpServletResponse response = stub(HttpServletResponse.class, Map.of("getOutputStream", out));
        all.begin();
        return new Exchange(stub(AsyncContext.class, Map.of("getRequest", request, "getResponse", response)), all);
    }

    private int respond(String method, int bytes) {
        begin(method).send(ApiResponse.of("x".repeat(bytes)));
        return status;
    }

    @Test
    void unfinished_requests_that_use_up_the_body_memory_block_only_large_requests_until_they_end() {
        Exchange slow = begin("POST");
        assertTrue(slow.hold(BodyMemory.FREE_BYTES));
        assertTrue(slow.hold(all.requestMemory.availablePermits()));

        assertFalse(begin("POST").hold(LARGE));
        assertTrue(begin("POST").hold(100));
        assertEquals(200, respond("GET", LARGE));
        slow.end();
        assertTrue(begin("POST").hold(LARGE));
    }

    @Test
    void memory_for_parsed_json_is_shared_by_the_requests_until_they_release_it() {
        BodyMemory first = all.parsedMemoryOf(stub(HttpServletRequest.class, Map.of()));
        BodyMemory second = all.parsedMemoryOf(stub(HttpServletRequest.class, Map.of()));
        assertTrue(first.hold(BodyMemory.FREE_BYTES));
        assertTrue(first.hold(ApiRequest.parsedLimitBytes()));

        assertFalse(second.hold(LARGE));
        first.release();
        assertTrue(second.hold(LARGE));
    }

    /** The stubbed client has no socket, so it counts as gone as soon as the server looks for it. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void server_looks_for_the_client_only_if_the_request_has_had_to_wait() {
        assertEquals(200, respondAfter(Exchange.PATIENCE_NANOS - 1));
        assertEquals(504, respondAfter(Exchange.PATIENCE_NANOS));
    }

    private int respondAfter(long nanos) {
        CompletableFuture<ApiResponse> granted = new CompletableFuture<>();
        begin("POST").send(ApiResponse.later(granted, () -> {}));
        nowNanos += nanos;
        granted.complete(ApiResponse.of("granted"));
        return status;
    }

    @Test
    void write_whose_response_does_not_fit_in_memory_reports_an_unknown_outcome() {
        all.responseMemory.drainPermits();

        assertEquals(200, respond("DELETE", 100));
        assertEquals(504, respond("POST", LARGE));
        assertEquals(503, respond("GET", LARGE));
    }
}
