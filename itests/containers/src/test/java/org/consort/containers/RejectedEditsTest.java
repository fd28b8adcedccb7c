package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An edit that can't be used leaves the HTTP server, the etcd front end and the scheduler as they are. */
@Tag("full")
@NeedsAddons
class RejectedEditsTest extends ContainerFixture {

    private static final String HTTP = "org.consort.http";
    private static final String ETCD = "org.consort.etcd";
    private static final String SCHEDULER = "org.consort.scheduler-test";
    private static final String GROUP = "group = " + TestHome.GROUP;

    private TestHome home;

    @Test
    void rejected_edits_are_problems_and_a_port_that_was_taken_is_used_once_it_is_free() throws Exception {
        home = singleHome();
        int http = TestHome.freePort();
        int etcd = TestHome.freePort();
        home.addToGroup("protocol = ring");
        home.configure(HTTP, "port = " + http);
        home.configure(ETCD, GROUP, "port = " + etcd);
        home.configure(SCHEDULER, GROUP, "slots = 0");
        home.run("start", "--wait", "60").expect(0);
        awaitServers(http, etcd);

        home.configure(HTTP, "port = " + http, "prot = 1");
        home.configure(ETCD, GROUP, "port = " + etcd, "tabel = t");
        home.configure(SCHEDULER, "group = no name", "slots = 0");
        awaitProblems("'prot'", "'tabel'", "'group' must name");
        assertUntouched(http, etcd);

        int nextHttp = TestHome.freePort();
        int nextEtcd = TestHome.freePort();
        try (ServerSocket first = new ServerSocket(nextHttp, 1, InetAddress.getLoopbackAddress());
                ServerSocket second = new ServerSocket(nextEtcd, 1, InetAddress.getLoopbackAddress())) {
            home.configure(HTTP, "port = " + nextHttp);
            home.configure(ETCD, GROUP, "port = " + nextEtcd);
            awaitProblems("127.0.0.1:" + first.getLocalPort(), "127.0.0.1:" + second.getLocalPort());
            assertUntouched(http, etcd);
        }

        home.configure(SCHEDULER, GROUP, "slots = 0");
        awaitServers(nextHttp, nextEtcd);
    }

    private void awaitServers(int http, int etcd) throws Exception {
        Await.until(
                "a healthy node with both ports",
                () -> status(http, "/health/healthy") == 200 && status(etcd, "/health") == 200,
                home::log);
    }

    private void awaitProblems(String... texts) throws Exception {
        Await.until("the log entries", () -> List.of(texts).stream().allMatch(home.log()::contains), home::log);
        Await.until("the problems", () -> List.of(texts).stream().allMatch(home.status()::contains), home::status);
    }

    private void assertUntouched(int http, int etcd) {
        assertEquals(503, status(http, "/health/healthy"));
        assertEquals(200, status(http, "/v1/groups/test/jobs"));
        assertEquals(200, status(etcd, "/health"));
        assertEquals(1, home.log().split("to etcd clients at", -1).length - 1, home::log);
        assertEquals(1, home.log().split("http=http://", -1).length - 1, home::log);
    }

    private static int status(int port, String path) {
        try {
            URI uri = URI.create("http://127.0.0.1:" + port + path);
            return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
        } catch (IOException noAnswer) {
            return 0;
        }
    }
}
