package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consort.processes.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which stack a group with the etcd front end uses, with and without a configured protocol. */
@Tag("full")
@NeedsAddons
class EtcdDefaultStackTest extends ContainerFixture {

    private static final String WARNING = "guarantees less than etcd clients expect";
    private static final String KEY = "{\"key\": \"a2V5\"}";
    private static final String KEY_AND_VALUE = "{\"key\": \"a2V5\", \"value\": \"dmFsdWU=\"}";

    private TestHome home;
    private int port;

    @BeforeEach
    void configure_the_front_end() throws Exception {
        home = singleHome();
        port = TestHome.freePort();
        home.configure("org.consort.etcd", "group = " + TestHome.GROUP, "port = " + port);
    }

    @Test
    void keys_are_durable_by_default_until_the_operator_switches_to_memory_storage() throws Exception {
        start(1);
        post("put", KEY_AND_VALUE);
        home.kill();
        start(2);
        assertTrue(post("range", KEY).contains("dmFsdWU="));
        assertFalse(home.log().contains(WARNING));

        home.run("shell", "stack set ring").expect(1).prints("storage=memory");
        home.run("shell", "stack set quorum storage=memory").expect(0);
        home.run("shell", "stack set ring").expect(0);

        assertTrue(post("range", KEY).contains("dmFsdWU="));
        Await.until("a warning", () -> home.log().contains(WARNING), home::log);
        Path mark = home.folder().resolve("data/log-" + TestHome.GROUP + "/has-log");
        Await.until("the log is deleted", () -> Files.notExists(mark), home::log);
    }

    @Test
    void explicitly_configured_ring_protocol_is_kept_and_logs_a_warning() throws Exception {
        home.addToGroup("protocol = ring");
        start(1);
        post("put", KEY_AND_VALUE);

        Await.until("a warning", () -> home.log().contains(WARNING), home::log);
        home.run("shell", "stack show").expect(0).prints("ring");
    }

    private void start(int times) throws Exception {
        home.run("start", "--wait", "150");
        Await.until("the port is open", () -> home.log().split("to etcd clients at", -1).length > times, home::log);
    }

    private String post(String method, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/" + method))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
        return response.body();
    }
}
