package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.consort.processes.Program.Result;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code consort sandbox}, the first command that a new user runs, and the client commands against that sandbox.
 */
@Tag("full")
class SandboxTest {

    @TempDir
    private Path folder;

    @AfterEach
    void stop() throws Exception {
        sandbox("stop");
    }

    private Result sandbox(String... words) throws Exception {
        return ConsortScript.program("sandbox", words, "--folder", folder.resolve("s"))
                .run();
    }

    private Result at(String name, String... words) throws Exception {
        return ConsortScript.program(words, "--home", folder.resolve("s").resolve(name))
                .run();
    }

    @Test
    void sandbox_command_starts_a_local_group_that_serves_client_commands_and_can_be_stopped() throws Exception {
        sandbox("--wait", "120", "--members", "2")
                .expect(0)
                .prints("a group of 2 formed")
                .prints("http://127.0.0.1:");
        sandbox().expect(0).prints("is already running");

        at("a", "group", "links").expect(0).prints("encrypted").prints("k1");
        at("a", "submit", "main", "two chairs", "--id", "x1", "--json")
                .expect(0)
                .prints("\"outcome\":\"acked\"");
        at("a", "db", "create", "stock").expect(0);
        at("b", "db", "put", "stock", "a key", "a=b").expect(0);
        at("a", "db", "get", "stock", "a key").expect(0).prints("a=b");
        at("a", "db", "put", "stock", "a key", "c", "--if", "1").expect(1).prints("nothing was changed");
        at("b", "stack", "set", "quorum").expect(0).prints("changed");

        at("a", "doctor").expect(0).prints("b at 127.0.0.1:").prints("no problems found");

        at("b", "stack", "set", "quorum", "--transport", "aeron").expect(0).prints("changed");
        at("a", "stop").expect(0);
        sandbox("--wait", "120").expect(0).prints("a group of 2 formed");
        at("a", "stack", "show").expect(0).prints("aeron");
        at("a", "db", "get", "stock", "a key").expect(0).prints("a=b");

        at("a", "stack", "set", "quorum", "--transport", "tcp").expect(0).prints("changed");

        long pid = Long.parseLong(
                Files.readString(folder.resolve("s/b/run/consort.pid")).trim());
        sandbox("stop").expect(0).prints("stopped");
        assertTrue(ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isEmpty());
        assertEquals(1, sandbox("status").code());
        at("a", "group", "list").expect(2).prints("no answer from");
        at("b", "doctor").expect(0).prints("no problems found");
        at("b", "stop", "--drop-state").expect(0).prints("dropped");
        at("b", "doctor").expect(1).prints("no other node of group 'main' is running");
    }
}
