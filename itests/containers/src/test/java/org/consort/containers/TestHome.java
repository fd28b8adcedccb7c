package org.consort.containers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.consort.launcher.client.ContainerProcess;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.consort.processes.Program.Result;

/**
 * The home of a container under test, which is a member of the group {@code test}.
 *
 * @param folder the home directory
 * @param name the member's name
 * @param address the address on which the member listens
 */
record TestHome(Path folder, String name, String address) {

    static final String GROUP = "test";
    private static final long SCRIPT_SECONDS = 600;
    private static final int LOWEST_PORT = 10_000;
    private static final int HIGHEST_PORT = 32_000;

    /** Creates homes for the members of one group. Each home lists all members as seeds. */
    static List<TestHome> make(Path under, String... names) throws IOException {
        return make(under, freeAddresses(names.length), names);
    }

    /** Creates homes for the members of one group, which listen on the given addresses. */
    static List<TestHome> make(Path under, List<String> addresses, String... names) throws IOException {
        List<TestHome> homes = new ArrayList<>();
        for (int i = 0; i < names.length; i++) {
            TestHome home = new TestHome(under.resolve("home" + i), names[i], addresses.get(i));
            Path etc = Files.createDirectories(home.folder.resolve("etc"));
            String framework = "container.properties";
            Files.copy(ConsortScript.distribution().resolve("etc").resolve(framework), etc.resolve(framework));
            home.configure("org.consort.node", "name = " + names[i]);
            String host = home.address.substring(0, home.address.indexOf(':'));
            home.configure("org.consort.transport.tcp-main", "bind = " + host, "port = " + home.port());
            home.configure(
                    "org.consort.group-" + GROUP,
                    "name = " + GROUP,
                    "seeds = " + String.join(",", addresses),
                    "bootstrap.delay.ms = 0");
            homes.add(home);
        }
        return List.copyOf(homes);
    }

    /** Creates homes by running {@code consort create}. Only the first two nodes are seeds. */
    static List<TestHome> create(Path under, String... names) throws Exception {
        List<TestHome> homes = new ArrayList<>();
        for (String name : names) {
            homes.add(new TestHome(under.resolve(name), name, "127.0.0.1:" + freePort()));
        }
        String seeds =
                String.join(",", homes.stream().limit(2).map(TestHome::address).toList());
        String secrets = Files.writeString(under.resolve("secrets"), "k1 = " + "0123456789abcdef".repeat(2))
                .toString();
        for (TestHome home : homes) {
            home.run(
                            "create",
                            "--name",
                            home.name(),
                            "--port",
                            "" + home.port(),
                            "--seeds",
                            seeds,
                            "--secrets",
                            secrets)
                    .expect(0);
            home.configure("org.consort.http", "port = " + freePort());
        }
        return homes;
    }

    /** Replaces TCP with this transport, at the same address. Takes effect at the container's next start. */
    void useTransport(String transport) throws IOException {
        Files.delete(folder.resolve("etc/org.consort.transport.tcp-main.cfg"));
        configure("org.consort.transport." + transport + "-main", "bind = 127.0.0.1", "port = " + port());
        addToGroup("transport = " + transport);
    }

    /** Adds lines to the group's configuration file, as {@link #withLines} does. */
    void addToGroup(String... lines) throws IOException {
        String text = Files.readString(folder.resolve("etc/org.consort.group-" + GROUP + ".cfg"));
        configure("org.consort.group-" + GROUP, withLines(text, String.join("\n", lines)));
    }

    /** Returns the text of a configuration with more lines, which replace earlier lines with the same keys. */
    static String withLines(String text, String lines) {
        String rest = text;
        for (String line : lines.lines().filter(each -> each.contains("=")).toList()) {
            String key = line.substring(0, line.indexOf('=')).strip();
            rest = rest.replaceAll("(?m)^" + Pattern.quote(key) + " *=.*\\R?", "");
        }
        return rest + lines + "\n";
    }

    /** Copies a bundle into {@code deploy/}. */
    void deploy(Path jar) throws IOException {
        Path deploy = Files.createDirectories(folder.resolve("deploy"));
        Path copy = Files.copy(jar, deploy.resolve(jar.getFileName() + ".new"));
        Files.move(copy, deploy.resolve(jar.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }

    int port() {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1));
    }

    void configure(String pid, String... lines) throws IOException {
        Path etc = folder.resolve("etc");
        Path written = Files.write(etc.resolve(pid + ".new"), List.of(lines));
        Files.move(written, etc.resolve(pid + ".cfg"), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    }

    Result run(String verb, String... words) throws IOException, InterruptedException {
        return ConsortScript.program(verb, "--home", folder, words).run();
    }

    /** Runs the lines of a file in the shell, and returns the output. */
    String script(Path lines) throws IOException, InterruptedException {
        return ConsortScript.program("shell", "--home", folder)
                .input(lines)
                .limitSeconds(SCRIPT_SECONDS)
                .run()
                .output();
    }

    /** Returns the shell command that {@code status} recommends for a blocked group. */
    String advice() throws IOException, InterruptedException {
        String status = run("status").prints("consort shell \"").output();
        return status.replaceFirst("(?s).*?consort shell \"([^\"]*)\".*", "$1");
    }

    String status() throws IOException, InterruptedException {
        return run("status", "--json").output();
    }

    /** Sends a signal such as {@code STOP} or {@code CONT} to the container. */
    void signal(String signal) throws IOException, InterruptedException {
        NodeProcess.signal(signal, ContainerProcess.in(folder).orElseThrow());
    }

    /** Kills the container, but not its crash reporter, and waits until it has ended. */
    void kill() throws IOException {
        ProcessHandle process = ContainerProcess.in(folder).orElseThrow();
        process.destroyForcibly();
        Await.until("the end of " + name, () -> !process.isAlive());
    }

    /**
     * Kills the containers that run in these homes, and their descendants. This is much faster than {@code consort
     * stop}.
     */
    static void destroy(List<TestHome> homes) throws IOException {
        for (TestHome home : homes) {
            Optional<ProcessHandle> process = ContainerProcess.in(home.folder);
            if (process.isPresent()) {
                List<ProcessHandle> descendants = process.get().descendants().toList();
                process.get().destroyForcibly();
                descendants.forEach(ProcessHandle::destroyForcibly);
                Await.until(
                        "the end of " + home.name,
                        () -> ContainerProcess.in(home.folder).isEmpty());
            }
        }
    }

    String log() {
        try {
            Path log = folder.resolve("log/consort.log");
            return Files.exists(log) ? Files.readString(log) : "no log yet";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> freeAddresses(int count) throws IOException {
        Set<String> addresses = new LinkedHashSet<>();
        while (addresses.size() < count) {
            addresses.add("127.0.0.1:" + freePort());
        }
        return List.copyOf(addresses);
    }

    /**
     * Returns a free port below the ephemeral port range. An outgoing connection could take an ephemeral port before
     * the container listens on it, which may be a minute later.
     */
    static int freePort() throws IOException {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST_PORT, HIGHEST_PORT);
            try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return free.getLocalPort();
            } catch (BindException e) {
                // The port is in use. Try another one.
            }
        }
    }
}
