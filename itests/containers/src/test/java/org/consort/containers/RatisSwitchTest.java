package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.regex.Pattern;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Switches an encrypted group of containers under load between all three protocols, over both transports. */
@Tag("outside")
@Tag("ratis")
class RatisSwitchTest extends ContainerFixture {

    private static final int ROUNDS = 20;
    private static final Pattern PAUSE = Pattern.compile(" pause=(\\d+)");

    @Test
    void twenty_rounds_of_switches_to_and_from_ratis_with_killed_leaders_deliver_each_message_once() throws Exception {
        homes = TestHome.create(folder, "a", "b", "c");
        try (LineLoad load = new LineLoad(folder)) {
            for (TestHome home : homes) {
                home.configure("org.consort.transport.aeron-main", "bind = 127.0.0.1", "port = 0");
                home.deploy(Jars.ratis());
                load.into(home);
                home.run("start", "--wait", "120s").expect(0);
            }
            load.begin(3);
            for (int round = 0; round < ROUNDS; round++) {
                String transport = round % 2 == 0 ? "aeron" : "tcp";
                for (String protocol : List.of("ratis", "quorum", "ratis", "ring")) {
                    if (protocol.equals("quorum") && round % 5 == 2) {
                        replaceLeader(load);
                    }
                    homes.get(round % 3)
                            .run("shell", "stack set " + protocol + " --transport " + transport)
                            .expect(0);
                    load.awaitMore(500);
                }
            }
            load.endsExactlyOnce();
            LongSummaryStatistics pauses = homes.stream()
                    .flatMap(home -> PAUSE.matcher(home.log()).results())
                    .mapToLong(pause -> Long.parseLong(pause.group(1)) / 1_000)
                    .summaryStatistics();
            System.out.println("ratis: " + load.done() + " lines, each once and in one order; " + pauses.getCount()
                    + " pauses, mean " + Math.round(pauses.getAverage()) + " ms, longest " + pauses.getMax() + " ms");
            assertEquals(3 * 4 * ROUNDS, pauses.getCount());
            assertTrue(pauses.getMax() <= 1_000, pauses.toString());
        }
        // Stop the containers normally, because killing them would leave Aeron's files in shared memory.
        for (TestHome home : homes) {
            home.run("stop", "--force");
        }
    }

    private void replaceLeader(LineLoad load) throws Exception {
        Await.until("a leader", () -> leader().isPresent());
        TestHome leader = leader().orElseThrow();
        leader.kill();
        for (TestHome home : homes) {
            Await.until(
                    "a view of two",
                    () -> home.equals(leader) || home.status().matches("(?s).*\"members\":\\[\".\",\".\"].*"),
                    home::log);
        }
        load.awaitMore(500);
        load.takeOverLinesOfKilled(2);
        leader.run("start", "--wait", "120s").expect(0);
        load.begin(3);
        load.awaitMore(500);
    }

    private Optional<TestHome> leader() throws Exception {
        String statistics =
                homes.get(0).run("shell", "group statistics").expect(0).output();
        return homes.stream()
                .filter(home -> statistics.matches("(?s).*ratis\\.leader\\W+" + home.name() + "#.*"))
                .findFirst();
    }
}
