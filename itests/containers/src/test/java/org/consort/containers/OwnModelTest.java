package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Builds a custom model, with its own command and HTTP route, from the template and runs it in two containers. See
 * {@code docs/guide/extending.md}.
 */
@Tag("full")
class OwnModelTest extends ContainerFixture {

    private static final String READER = "r".repeat(32);
    private static final String WRITER = "w".repeat(32);

    @Test
    void bundle_in_the_deploy_folder_adds_a_command_and_an_http_route_with_its_access_rule() throws Exception {
        TemplateBuild build = new TemplateBuild(folder, "abstraction");
        build.maven("verify", "-Dconsort.scale=0.05").expect(0).prints("CounterContractTest");
        homes = TestHome.make(folder, "a", "b");
        TestHome a = homes.get(0);
        int port = TestHome.freePort();
        Path tokens = Files.writeString(folder.resolve("tokens"), "r:read = " + READER + "\nw:write = " + WRITER);
        Files.setPosixFilePermissions(tokens, PosixFilePermissions.fromString("rw-------"));
        a.configure("org.consort.http", "port = " + port, "credentials = " + tokens);
        for (TestHome home : homes) {
            home.addToGroup("abstractions = control, counter");
            home.deploy(build.jar());
            home.run("start", "--wait", "120").expect(0);
        }

        homes.get(1).run("shell", "counter add 2").expect(0).prints("2");
        ConsortScript.program("counter", "add", "3", "--home", a.folder())
                .run()
                .expect(0)
                .prints("5");
        ConsortScript.program("counter", "add", "4", "--at", "127.0.0.1:" + port, "--token", tokens)
                .run()
                .expect(0)
                .prints("9");
        a.run("counter", "--help").expect(0).prints("consort counter add N");

        String url = "http://127.0.0.1:" + port + "/v1/groups/test/counter";
        String add = "{\"amount\": 1}";
        assertEquals(401, send(new Curl("GET", url, "")).statusCode());
        assertEquals(403, send(new Curl("POST", url, add, "any:" + READER)).statusCode());
        assertEquals(
                "{\"number\":10}",
                send(new Curl("POST", url, add, "any:" + WRITER)).body().strip());
        assertEquals(
                "{\"number\":10}",
                send(new Curl("GET", url, "", "any:" + READER)).body().strip());

        Matcher bundle = Pattern.compile("(?m)^ *(\\d+)\\|.*counter")
                .matcher(a.run("shell", "lb -s").output());
        assertTrue(bundle.find());
        a.run("shell", "felix:stop " + bundle.group(1)).expect(0);
        a.run("status").prints("is stopped, so its services and health checks are missing");
    }

    private static HttpResponse<String> send(Curl call) throws Exception {
        return HttpClient.newHttpClient().send(call.request(), HttpResponse.BodyHandlers.ofString());
    }
}
