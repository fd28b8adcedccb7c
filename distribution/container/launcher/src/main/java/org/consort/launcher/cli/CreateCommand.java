package org.consort.launcher.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.commands.CommandLine;
import org.consort.launcher.client.EtcFolder;
import org.consort.launcher.client.GroupSecret;
import org.consort.launcher.client.HomeFolders;

/** Implements {@code consort create}. */
record CreateCommand(Path base, Path home, CommandLine line) {

    private static final int MOST_PORT = 65_535;

    void run() throws IOException {
        HomeFolders.initialize(base, home, this::configure);
        HomeFolders.prepare(base, home);
        System.out.println("created " + home + "; see its etc folder");
        System.out.println(
                "its group is encrypted: nodes on other machines need a copy of " + home + "/secrets, see --secrets");
    }

    private void configure(EtcFolder draft) throws IOException {
        String name = line.value("--name").orElse("");
        if (!name.matches("(?!--)[A-Za-z0-9._-]{0,64}")) {
            throw new IllegalArgumentException(
                    "--name must have at most 64 letters, digits and . _ -, not '" + name + "'");
        } else if (!name.isEmpty()) {
            draft.set("org.consort.node", Map.of("name", name));
        }
        int port = line.number("--port", 1, MOST_PORT).orElse(0);
        if (port > 0) {
            draft.set("org.consort.transport.tcp-main", Map.of("port", String.valueOf(port)));
            if (!draft.startingWith("org.consort.http").isEmpty()) {
                draft.set(
                        "org.consort.http",
                        Map.of("port", String.valueOf(port + 80 > MOST_PORT ? port - 80 : port + 80)));
            }
        }
        String seeds = line.value("--seeds").orElse("");
        if (!seeds.isEmpty()) {
            Stream.of(seeds.split(",")).map(String::strip).forEach(CreateCommand::checkSeed);
            draft.set(GroupSecret.GROUP, Map.of("seeds", seeds));
        }
        GroupSecret secret = new GroupSecret(base, home);
        secret.protect(
                draft, line.has("--secrets") ? Path.of(line.value("--secrets").orElseThrow()) : secret.ofUser(draft));
    }

    private static void checkSeed(String seed) {
        Matcher parts = Pattern.compile(
                        "|([^@]*@)?(file:/[^\\\\\n]*|(dns:)?([\\w.-]+|\\[[^] ]+]):(?<port>[1-9]\\d{0,4}))")
                .matcher(seed);
        if (!parts.matches() || parts.group("port") != null && Integer.parseInt(parts.group("port")) > MOST_PORT) {
            throw new IllegalArgumentException(
                    "--seeds must be HOST:PORT with a port from 1 to 65535, dns:HOST:PORT or file:/PATH, separated by commas, not '"
                            + seed + "'");
        }
    }
}
