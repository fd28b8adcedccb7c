package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.consort.processes.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests forcing a stack change at one of three containers. The group is blocked because the other two containers do not
 * respond but are not known to have crashed.
 */
@Tag("full")
class ForcedStackTest extends ContainerFixture {

    @BeforeEach
    void startThree() throws Exception {
        homes = TestHome.make(folder, "a", "b", "c");
        String seeds = String.join(",", homes.stream().map(TestHome::address).toList());
        for (TestHome home : homes) {
            home.configure(
                    "org.consort.group-" + TestHome.GROUP,
                    "name = " + TestHome.GROUP,
                    "seeds = " + seeds,
                    "policy = majority");
            home.run("start").expect(0);
        }
        Await.until("all in one view", () -> members(homes.get(0)) == 3, homes.get(2)::log);
    }

    private static int members(TestHome home) throws IOException, InterruptedException {
        String output = home.run("shell", "group members --json").output();
        return output.split("\"name\"", -1).length - 1;
    }

    @Test
    void blocked_group_can_be_forced_to_continue_and_then_readmits_its_missing_members() throws Exception {
        TestHome a = homes.get(0);
        TestHome b = homes.get(1);
        TestHome c = homes.get(2);
        a.run("shell", "submit before").expect(0);
        c.run("shell", "stack set quorum --force --yes")
                .expect(1)
                .prints("not stuck")
                .prints("--insist");
        a.signal("STOP");
        b.signal("STOP");
        Await.until("it is blocked", () -> state(c).contains("BLOCKED"), c::log);

        c.run("shell", "stack set quorum --wait 3s").expect(1).prints("may still be: timed out");
        c.run("shell", "stack set quorum --insist").expect(2).prints("--force [--insist]");
        c.run("shell", "stack set quorum --force")
                .expect(1)
                .prints("Entries that only unreachable members had are lost, even if they were acknowledged")
                .prints("is BLOCKED")
                .prints("Nothing was changed")
                .prints("--yes");
        assertTrue(state(c).contains("BLOCKED"), state(c));

        c.run("shell", "stack set quorum --force --yes").expect(0).prints("a,b").prints("only a,b had after index");
        c.run("shell", "group statistics").expect(0).prints("quorum over tcp");
        c.run("shell", "submit alone").expect(0);
        assertTrue(c.log().contains("FORCED timeline="), c.log());

        a.signal("CONT");
        b.signal("CONT");
        for (TestHome home : homes) {
            Await.until(
                    home.name() + " is in the forced group",
                    () -> members(home) == 3
                            && home.run("shell", "group statistics").output().contains("quorum over tcp"),
                    () -> home.log() + c.log());
        }
        a.run("shell", "submit together").expect(0);
        assertFalse(c.log().contains("rejoins"), c.log());
        followsItsOwnAdvice(c, List.of(a, b));
    }

    private static void followsItsOwnAdvice(TestHome home, List<TestHome> silent) throws Exception {
        for (TestHome other : silent) {
            other.signal("STOP");
        }
        Await.until("it names a command", () -> home.run("status").output().contains("--force"), home::log);

        String command = home.advice();
        home.run("shell", command).expect(1).prints("Nothing was changed").prints("--yes");
        home.run("shell", command + " --yes").expect(0);

        home.run("shell", "submit again").expect(0);
        assertEquals(1, members(home));
    }

    private static String state(TestHome home) throws IOException, InterruptedException {
        return home.run("shell", "group list").output();
    }
}
