// Four machines perform collective operations, with a fifth as a spare, and all send direct messages. Random ones are killed, paused and cut off.
// At least 1,000 operations succeed with the right results, each ends the same way at all members, and no message hangs.
import java.nio.file.*;
import java.util.*;

class CollectivesWhileMembersFail {
    static final int MACHINES = 5;
    static final Kit.Remote[] NODE = new Kit.Remote[MACHINES + 1];

    public static void main(String[] a) throws Exception {
        long seed = System.currentTimeMillis();
        Random random = new Random(seed);
        Kit.sh("hosts " + MACHINES);
        for (int i = 1; i <= MACHINES; i++) {
            NODE[i] = Kit.Remote.host(i, MACHINES);
        }
        for (int i = 1; i <= MACHINES; i++) {
            compute(i);
        }
        int faults = 0;
        for (; faults < 9 || count(outcomes(), "value=true") < 1000; faults++) {
            int i = 1 + random.nextInt(MACHINES);
            if (faults % 3 == 0) {
                NODE[i].kill();
                NODE[i] = Kit.Remote.host(i, MACHINES);
                compute(i);
            } else {
                fault(i, faults % 3 == 1, true);
                NODE[i % MACHINES + 1].in(MACHINES - 1, 20);
                fault(i, faults % 3 == 1, false);
                NODE[i % MACHINES + 1].in(MACHINES, 60);
            }
            for (int k = 1; k <= MACHINES; k++) {
                String talked = NODE[k].ask("talked");
                if (!talked.equals("[]")) {
                    Kit.end(false, "direct messages of " + NODE[k].name + " with seed " + seed + ": " + talked);
                }
            }
            long goal = count(outcomes(), "value=true") + 50;
            if (!Kit.until(60_000, () -> count(outcomes(), "value=true") > goal)) {
                Kit.end(false, "no progress after fault " + faults + " with seed " + seed);
            }
        }
        Map<String, Set<String>> all = outcomes();
        List<?> wrong = all.entrySet().stream().filter(e -> e.getValue().size() > 1 || e.toString().contains("value=false")).toList();
        Kit.end(wrong.isEmpty(), "seed " + seed + ": " + faults + " faults, " + count(all, "value=true") + " operations done, "
                + count(all, "Rejected") + " failed; wrong: " + wrong);
    }

    static void compute(int i) throws Exception {
        if (!NODE[i].in(MACHINES, 60)) {
            Kit.end(false, "a node does not join: " + NODE[i].ask("state"));
        }
        NODE[i].ask("compute 4");
        NODE[i].ask("talk");
    }

    static void fault(int i, boolean isPause, boolean begins) throws Exception {
        if (isPause) {
            NODE[i].signal(begins ? "STOP" : "CONT");
        } else {
            Kit.sh("cable " + i + (begins ? " down" : " up"));
        }
    }

    /** What the members have seen of each operation. */
    static Map<String, Set<String>> outcomes() {
        Map<String, Set<String>> all = new HashMap<>();
        try (var files = Files.newDirectoryStream(Kit.WORK, "*.outcomes")) {
            for (Path file : files) {
                for (String line : Files.readAllLines(file)) {
                    if (line.endsWith(";")) {
                        all.computeIfAbsent(line.split(" ")[0], operation -> new HashSet<>()).add(line);
                    }
                }
            }
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
        return all;
    }

    static long count(Map<String, Set<String>> outcomes, String part) {
        return outcomes.values().stream().filter(seen -> seen.toString().contains(part)).count();
    }
}
