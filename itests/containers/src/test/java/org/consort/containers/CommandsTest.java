package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import org.consort.commands.Command;
import org.consort.commands.Extension;
import org.consort.commands.NodeServices;
import org.consort.launcher.cli.Main;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command in the shell, on the command line, and over HTTP. The client runs in this JVM, to save 250 starts.
 */
@Tag("full")
@NeedsAddons
class CommandsTest {

    /**
     * The test steps. Each line has the expected exit code, a command, and a pattern for its output. {@code @} is
     * replaced by the index of the interface (shell, command line or HTTP), and {@code %} by the lock that was taken
     * through that interface.
     */
    private static final String SCRIPT = """
        0 group list -> test ACTIVE
        0 group show test --json -> "state":"ACTIVE"
        0 group view -> MAJORITY a
        1 group view tset -> closest match: 'test'
        2 group veiw -> closest match: view usage: group list
        0 group members -> 0 a .* true
        0 group links -> none none false
        0 group events -> view 1
        0 group statistics -> quorum.* over tcp
        0 group settings -> protocol quorum
        0 group history -> CHANGES HEAD 0
        1 change make unhandled -> no handler for change type
        0 submit hello --id m@ -> acked
        0 submit test hello --level reliable -> acked
        0 submit test hello --level best-effort -> acked
        1 submit hello --level atmoic -> must be atomic or reliable
        0 voters list -> a voter leader
        1 voters add nobody -> nothing was changed.*nobody
        1 voters remove nobody -> nothing was changed.*nobody
        1 voters replace a nobody -> nothing was changed.*nobody
        0 versions list -> host
        0 versions raise -> host
        0 db create t@ --quota 1MiB -> REVISION
        0 db tables -> 0 0 1048576
        0 db put t@ 007 1.50 -> REVISION
        1 db put t@ 007 x --if 1 -> nothing was changed
        0 db get t@ 007 --local -> 007 [0-9]+ 1.50
        0 db scan t@ 0 --limit 1 -> 007
        0 db delete t@ 007 -> REVISION
        0 lock take t@ k --lease 1d --wait 5s -> LOCK TOKEN
        0 lock list -> a true
        0 inventory locks K --offset 1 --limit 1 -> WAITERS BLOCKED k t1 a - - TOTAL 3
        1 inventory locks --offset -1 -> must be at least 0
        0 inventory elections -> LEADER CANDIDATES
        0 inventory maps -> SIZE BYTES
        0 inventory queues -> NAME SIZE
        0 inventory tables t@ -> NAME SIZE BYTES t[0-9]
        0 inventory services -> REPLICATION REPLICAS
        0 inventory features -> VERSION BUNDLES
        0 inventory regions -> BYTES ALLOCATED
        0 inventory agreements -> KIND STATE
        0 inventory standby -> HOLDER READY
        0 inventory voters -> a voter leader
        0 lock renew % --lease 1m -> acked
        0 lock release % -> acked
        1 db drop t@ -> would be lost.* with --force
        0 db drop t@ --force -> REVISION
        1 config list -> shares no configuration
        1 config show app -> shares no configuration
        1 config history app -> shares no configuration
        1 config set app a=1 -> shares no configuration
        1 config rollback app -> shares no configuration
        1 config delete app -> shares no configuration
        0 standby list -> SERVICE STATE HOLDER
        1 standby move web --to b -> no standby service
        2 memory create m@ 4096 -> a size with a unit
        0 memory create m@ 4KiB -> acked
        0 memory list -> 4096
        0 memory write m@ 0x10 -1 -> acked
        1 memory write m@ 0 300 --type byte -> not a valid byte
        0 memory add m@ 16 42 -> INDEX -1
        1 memory swap m@ 16 5 7 -> false 41
        0 memory swap m@ 16 41 0x6968 -> true 41
        0 memory read m@ 16 --length 3B -> 16 686900 hi
        0 memory drop m@ --force -> acked
        1 agree open e@ midpiont -> closest match: 'midpoint'
        0 agree open e@ average --epsilon 0.01 -> acked
        0 agree propose e@ 0.5 -> average
        0 agree freeze e@ -> INDEX 0.5
        0 agree view e@ -> average 0.5
        0 agree list -> average 0.5
        0 agree drop e@ --force -> acked
        0 service list -> SERVICE REPLICATION
        1 service checkpoint none -> has ever had a service 'none'
        1 service accept none --force -> has no object of service 'none'
        1 service promote none --force -> has ever had a service 'none'
        1 service remove none --force -> there is no service 'none'
        2 job submit true --time 600 -> a duration with a unit
        0 job submit echo hello --id j@ --time 10m -> QUEUED
        0 job wait j@ -> SUCCEEDED 0 a
        0 job show j@ -> echo hello.*STARTED
        0 job output j@ -> hello
        1 job fetch j@ DIR/none -> has no result
        0 job submit mv f0-1.json moved --id i@ --input DIR/f0-1.json -> QUEUED
        1 job submit mv f0-1.json moved --id i@ --input DIR/f0-2.json -> a different job
        0 job wait i@ -> SUCCEEDED
        0 job fetch i@ DIR/r@ -> SUCCEEDED result
        1 job fetch i@ DIR/r@ -> already exists
        0 job submit test -s moved --id m@ --input DIR/r@ -> QUEUED
        0 job wait m@ -> SUCCEEDED
        0 job submit true --id k@ --member nobody -> QUEUED
        0 job list -> QUEUED
        0 job cancel k@ -> CANCELLED
        1 job wait k@ -> CANCELLED
        0 job history --limit 1 -> CANCELLED
        0 feature install DIR/f@-1.json --timeout 1m -> installed g:f.:1
        0 feature update DIR/f@-2.json --json -> "succeeded":true
        0 feature list -> f0 2
        0 feature show f@ -> "id"
        0 feature remove f@ -> removed g:f.:2
        1 feature remove f@ -> is not installed
        0 feature history --last 1 -> REMOVE
        0 stack list -> protocol ring consort-ring
        0 stack set quorum storage=durable window.bytes=9000@ -> changed
        0 stack show -> quorum tcp .*window.bytes=90002
        1 stack set ring --force -> acknowledged.* with --yes
        0 stack set quorum storage=durable --force --insist --yes -> all members were reached
        """;

    /**
     * Matches the commands whose output depends on timing. Their output is checked against the pattern, but not
     * compared between the interfaces.
     */
    private static final String VOLATILE = "(group statistics|agree propose|feature (install|remove)).*";

    @Test
    void every_command_has_the_same_result_in_shell_command_line_and_http(@TempDir Path folder) throws Exception {
        TestHome home = TestHome.make(folder, "a").get(0);
        int port = TestHome.freePort();
        home.configure("org.consort.http", "port = " + port);
        home.configure("org.consort.scheduler-test", "group = test", "slots = 1", "unprotected = true");
        home.addToGroup("features.unprotected = true", "protocol = quorum", "quorum.storage = durable");
        for (String feature : List.of("f0:1", "f1:1", "f2:1", "f0:2", "f1:2", "f2:2")) {
            Files.writeString(folder.resolve(feature.replace(':', '-') + ".json"), "{\"id\": \"g:" + feature + "\"}");
        }
        String local = "%s --home " + home.folder();
        try {
            home.run("start", "--wait", "90s").expect(0);
            runScript(
                    folder,
                    List.of(
                            "shell " + local,
                            local,
                            "%s --at 127.0.0.1:" + port + " --token " + home.folder() + "/data/http-tokens"));
            assertTrue(
                    home.log().contains("client=local DELETE /v1/groups/test/tables/t0 status=200"),
                    "a drop is audited");
        } finally {
            home.run("stop", "--force");
        }
    }

    private static void runScript(Path folder, List<String> entrances) throws Exception {
        NodeServices node = new NodeServices();
        ServiceLoader.load(Extension.class).forEach(node::addExtension);
        List<Command> uncovered = new ArrayList<>(node.extensions().commands().all());
        String[] locks = {"", "", ""};
        List<String> failures = new ArrayList<>();
        for (String step : SCRIPT.lines().toList()) {
            String[] parts = step.substring(2).split(" -> ");
            Command command = node.extensions().commands().all().stream()
                    .filter(each -> parts[0].startsWith(each.name())
                            && (step.contains("--force") || !each.usage().contains(" --force")))
                    .reduce((first, last) -> last)
                    .orElse(null);
            uncovered.remove(command);
            Set<String> outputs = new TreeSet<>();
            for (int i = 0; i < entrances.size(); i++) {
                String line = entrances
                        .get(i)
                        .formatted(parts[0].replace("@", "" + i)
                                .replace("%", locks[i])
                                .replace("DIR", folder.toString()));
                String result = run(line);
                String expected = step.charAt(0) + " .*" + parts[1] + ".*";
                if (i == 2
                        && command != null
                        && command.route(node.extensions().routes()).isLocalOnly()
                        && !result.contains("with --force")) {
                    expected = "1 .*not available over HTTP.*";
                } else {
                    outputs.add(result.replaceAll("[0-9][0-9:.]*Z|[0-9a-f]*[0-9][0-9a-f]*", "#"));
                }
                if (!result.matches(expected)) {
                    failures.add(line + " gives " + result);
                }
                locks[i] = step.contains("lock take") ? result.replaceFirst(".*TOKEN ", "") : locks[i];
            }
            if (outputs.size() > 1 && !parts[0].matches(VOLATILE)) {
                failures.add(step + " differs: " + outputs);
            }
        }
        assertEquals("", String.join("\n", failures));
        assertEquals(List.of(), uncovered.stream().map(Command::usage).toList(), "add these commands to the script");
    }

    /** Runs a command and returns its exit code and its output on one line. */
    private static String run(String line) throws Exception {
        PrintStream out = System.out;
        PrintStream errors = System.err;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        System.setErr(System.out);
        try {
            int code = Main.run(List.of(line.split(" ")));
            return code + " " + output.toString(StandardCharsets.UTF_8).strip().replaceAll("\\s+", " ");
        } finally {
            System.setOut(out);
            System.setErr(errors);
        }
    }
}
