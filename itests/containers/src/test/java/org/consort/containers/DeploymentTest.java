package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the deployment files of the distribution. The files are parsed, and run as far as that is possible without the
 * target platform.
 */
@Tag("full")
class DeploymentTest {

    private static final String INSTALLED = "/opt/consort";
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final String TOKEN = "0123456789abcdef0123456789abcdef";

    @TempDir
    private Path folder;

    private static String shipped(String file) throws IOException {
        return Files.readString(
                ConsortScript.distribution().resolve("deployment").resolve(file));
    }

    /**
     * Starts two processes with the environment and files that Kubernetes would give two pods. This test needs Linux,
     * because macOS requires every loopback address other than 127.0.0.1 to be configured first.
     */
    @Test
    void pods_find_each_other_by_name_and_answer_their_probes() throws Exception {
        assertTrue(System.getProperty("os.name").equals("Linux"), "needs all of 127.0.0.0/8");
        KubernetesManifest manifest = new KubernetesManifest();
        String net = "127." + ThreadLocalRandom.current().nextInt(1, 255) + "."
                + ThreadLocalRandom.current().nextInt(255) + ".";
        mount(manifest, net);
        int http = manifest.port("http");
        Path recording = folder.resolve("recording.jfr");
        String recorded = " -XX:StartFlightRecording:dumponexit=true,filename=" + recording;
        try (ProcessCluster pods = ProcessCluster.onLoopback()) {
            pods.start(pod(0, net + 1, recorded));
            pods.start(pod(1, net + 2, ""));
            Callable<String> logs = () -> log(0) + log(1);
            for (int pod : List.of(0, 1)) {
                Await.until("its start", () -> log(pod).contains("bundles started"), logs);
                for (String probe : List.of("readinessProbe", "livenessProbe")) {
                    assertEquals("http", manifest.container(probe, "httpGet", "port"));
                    String page = net + (pod + 1) + ":" + http + manifest.container(probe, "httpGet", "path");
                    Await.until(probe, () -> get(page).code() == 200, logs);
                }
            }
            String metrics = net + "1:" + http + "/metrics";
            get(metrics).expect(401);
            get(metrics, "Authorization", "Bearer " + TOKEN)
                    .expect(200)
                    .prints("consort_group_members{group=\"main\"} 2.0")
                    .prints("security=\"encrypted\"");
            assertEquals(0, healthCheck(home(0)), log(0));
            pods.get(0).stop();
        }
        // In a container, the Flight Recorder add-on is a bundle. The JVM instruments its event classes with calls to
        // classes that are not visible to a bundle by default.
        Program.jdk("jfr", "print", "--events", "consort.*", recording)
                .run()
                .expect(0)
                .prints("consort.ViewInstalled {");
    }

    /**
     * Returns the image's entry point, with the environment that Kubernetes gives a pod. The file {@code hosts}
     * replaces DNS.
     */
    private Program pod(int number, String address, String options) throws IOException {
        return Program.of(ConsortScript.distribution().resolve("deployment/container/entrypoint"))
                .env("POD_NAME", home(number).getFileName())
                .env("POD_IP", address)
                .env("CONSORT_HOME", Files.createDirectories(home(number)))
                .env("CONSORT_CONFIG", folder.resolve("config"))
                .env("CONSORT_SECRETS", folder.resolve("secrets"))
                .env("CONSORT_OPTS", "-Djdk.net.hosts.file=" + folder.resolve("hosts") + options)
                .outputTo(home(number).resolve("console"));
    }

    private Path home(int pod) {
        return folder.resolve("consort-" + pod);
    }

    private String log(int pod) throws IOException {
        return Files.readString(home(pod).resolve("console"));
    }

    /** Fetches a page and returns its HTTP status and body. The status is 0 if the port is closed. */
    private static Result get(String page, String... headers) throws InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + page));
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<String> response = CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return new Result(response.statusCode(), response.body());
        } catch (IOException e) {
            return new Result(0, e.toString());
        }
    }

    /** Writes the configuration, the secrets and the hosts file that the pods would have mounted. */
    private void mount(KubernetesManifest manifest, String net) throws IOException {
        Path config = Files.createDirectories(folder.resolve("config"));
        Path secrets = Files.createDirectories(folder.resolve("secrets"));
        for (Map.Entry<?, ?> file : ((Map<?, ?>) manifest.get("ConfigMap", "data")).entrySet()) {
            // These pods share one network stack, so each must bind to its own address.
            Files.writeString(
                    config.resolve((String) file.getKey()),
                    ((String) file.getValue())
                            .replace("0.0.0.0", "${env:POD_IP}")
                            .replace("/run/secrets/consort", secrets.toString()));
        }
        // The node reads the file "group" in place, so it must be private. The entry point copies the file "http",
        // which other users can read.
        Files.setPosixFilePermissions(
                Files.writeString(secrets.resolve("group"), "k1 = " + TOKEN + "\n"),
                PosixFilePermissions.fromString("r--------"));
        Files.writeString(secrets.resolve("http"), "ops = " + TOKEN + "\n");
        String service = (String) manifest.get("Service", "metadata", "name");
        Files.writeString(
                folder.resolve("hosts"),
                "127.0.0.1 localhost\n" + net + "1 " + service + "\n" + net + "2 " + service + "\n");
    }

    /** Runs the image's {@code HEALTHCHECK} command in a shell and returns its exit code. */
    private static int healthCheck(Path home) throws Exception {
        Matcher check = Pattern.compile("(?m)^HEALTHCHECK .* CMD (.*)$").matcher(shipped("container/Containerfile"));
        assertTrue(check.find());
        String command =
                check.group(1).replace(INSTALLED, ConsortScript.distribution().toString());
        return Program.of("sh", "-c", command).env("CONSORT_HOME", home).run().code();
    }

    @Test
    void kubernetes_manifest_and_containerfile_are_consistent() throws Exception {
        KubernetesManifest manifest = new KubernetesManifest();
        Object labels = manifest.get("StatefulSet", "spec", "template", "metadata", "labels");
        assertEquals(labels, manifest.get("Service", "spec", "selector"));
        assertEquals(labels, manifest.get("PodDisruptionBudget", "spec", "selector", "matchLabels"));
        assertEquals(labels, manifest.get("StatefulSet", "spec", "selector", "matchLabels"));
        assertEquals(true, manifest.get("Service", "spec", "publishNotReadyAddresses"));
        assertEquals("None", manifest.get("Service", "spec", "clusterIP"));
        assertEquals(manifest.get("Service", "metadata", "name"), manifest.get("StatefulSet", "spec", "serviceName"));
        assertEquals("Parallel", manifest.get("StatefulSet", "spec", "podManagementPolicy"));
        assertEquals(manifest.port("group"), manifest.get("Service", "spec", "ports", 0, "port"));
        assertEquals(manifest.port("http"), manifest.get("Service/consort-http", "spec", "ports", 0, "port"));
        assertEquals(labels, manifest.get("Service/consort-http", "spec", "selector"));
        String group = (String) manifest.get("ConfigMap", "data", "org.consort.group-main.cfg");
        Matcher quorum = Pattern.compile("bootstrap.quorum = (\\d+)").matcher(group);
        assertTrue(quorum.find());
        int replicas = (Integer) manifest.get("StatefulSet", "spec", "replicas");
        assertTrue(2 * Integer.parseInt(quorum.group(1)) > replicas, "more than half of " + replicas);
        assertTrue(group.contains(":" + manifest.port("group")), group);
        assertFalse(shipped("container/Containerfile").contains("USER root"));
        assertTrue(shipped("container/Containerfile")
                .contains("EXPOSE " + manifest.port("group") + " " + manifest.port("http")));
        assertTrue(shipped("container/Containerfile")
                .contains("USER "
                        + manifest.get("StatefulSet", "spec", "template", "spec", "securityContext", "runAsUser")));
    }

    @Test
    void paths_in_the_containerfile_and_the_systemd_unit_exist_in_the_distribution() throws Exception {
        Pattern path = Pattern.compile(INSTALLED + "/([a-zA-Z/.]+)");
        for (String file : List.of("container/Containerfile", "systemd/consort.service")) {
            Matcher named = path.matcher(shipped(file));
            assertTrue(named.find(), file);
            do {
                assertTrue(Files.exists(ConsortScript.distribution().resolve(named.group(1))), named.group());
            } while (named.find());
        }
    }

    /** The runbooks use {@code kubectl exec POD -- consort ...}. */
    @Test
    void container_image_has_the_consort_command_on_its_path() throws Exception {
        Matcher path = Pattern.compile("(?m)^ENV (PATH=.*)$").matcher(shipped("container/Containerfile"));
        assertTrue(path.find());
        String distribution = ConsortScript.distribution().toAbsolutePath().toString();

        Program.of("sh", "-c", path.group(1).replace(INSTALLED, distribution) + "; command -v sh && command -v consort")
                .run()
                .expect(0)
                .prints(distribution + "/bin/consort");
    }

    /** Any other {@code KillMode} kills the crash reporter, or makes a restart wait for the crash reporter to exit. */
    @Test
    void systemd_signals_only_the_node_and_restarts_it_after_a_crash() throws Exception {
        assertEquals(
                List.of("KillMode=process", "Restart=on-failure"),
                shipped("systemd/consort.service")
                        .lines()
                        .filter(line -> line.matches("(KillMode|Restart)=.*"))
                        .toList());
    }

    /** Fails if {@code systemd-analyze} is not installed. */
    @Test
    void systemd_accepts_the_shipped_unit_file() throws Exception {
        Path unit = folder.resolve("consort.service");
        Files.writeString(
                unit,
                shipped("systemd/consort.service")
                        .replace(INSTALLED, ConsortScript.distribution().toString()));
        assertTrue(
                List.of(System.getenv("PATH").split(":")).stream()
                        .anyMatch(each -> Files.isExecutable(Path.of(each, "systemd-analyze"))),
                "systemd-analyze is not installed; Debian has it in systemd");
        Result verified = Program.of("systemd-analyze", "verify", unit).run();
        assertEquals("", verified.expect(0).output());
    }
}
