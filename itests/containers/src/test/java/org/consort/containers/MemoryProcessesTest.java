package org.consort.containers;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses the shared memory through shell commands, with containers in separate processes, one of which is killed. */
@Tag("full")
class MemoryProcessesTest extends ContainerFixture {

    @Test
    void shell_reads_and_writes_memory_and_no_data_is_lost_when_a_member_is_killed() throws Exception {
        homes = TestHome.make(folder, "a", "b", "c");
        for (TestHome home : homes) {
            home.run("start", "--wait", "60").expect(0);
        }
        TestHome a = homes.get(0);
        TestHome b = homes.get(1);
        a.run("shell", "memory create board 1000000B").expect(0).prints("acked");
        b.run("shell", "memory create board 1000B").expect(1).prints("REGION_EXISTS");
        a.run("shell", "memory write board 64 0x68656c6c6f").expect(0).prints("INDEX");
        b.run("shell", "memory read board 64 --json").expect(0).prints("448378203247");
        b.run("shell", "memory read board 64 --length 20B")
                .expect(0)
                .prints("6f6c6c6568")
                .prints("olleh");
        b.run("shell", "memory add board 8 41 --type int").expect(0).prints("BEFORE");

        a.signal("KILL");

        b.run("shell", "memory add board 8 1 --type int").expect(0).prints("41");
        b.run("shell", "memory swap board 8 5 7 --type int").expect(1).prints("false    42");
        a.run("start", "--wait", "60").expect(0);
        a.run("shell", "memory read board 8 --type int --json").expect(0).prints("42");
        a.run("shell", "memory read board 64 --local").expect(0).prints("448378203247");
        a.run("shell", "memory list").expect(0).prints("1000000");
        a.run("shell", "memory read baord 8").expect(1).prints("NO_SUCH_REGION");
        a.run("shell", "memory read board 999993").expect(1).prints("which has 1000000 bytes");
        a.run("shell", "memory drop board").expect(1).prints("--force");
        a.run("shell", "memory drop board --force").expect(0);
        a.run("shell", "help memory").expect(0).prints("memory list");
    }
}
