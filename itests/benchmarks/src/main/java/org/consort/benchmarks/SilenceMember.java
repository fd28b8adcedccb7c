package org.consort.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.HexFormat;

/**
 * A {@link BenchmarkMember} for {@link SilenceWork}.
 *
 * <p>It accepts these commands:
 *
 * <ul>
 *   <li>{@code LEADER} and {@code YOUNGEST}: reply true or false.
 *   <li>{@code FILL}: writes the large state.
 *   <li>{@code SIZE}: replies with the size of the large state in mebibytes.
 *   <li>{@code GO} and {@code STOP}: start and stop the client.
 *   <li>{@code REST time}: suspends the client until that time.
 *   <li>{@code WAIT}: replies with the client's longest wait since the last {@code WAIT}.
 *   <li>{@code SERVE limit}: replies with the time at which a new write was acknowledged, or with "never".
 *   <li>{@code ACKNOWLEDGED} and {@code ROWS}: reply with the keys of the acknowledged writes and of the stored rows.
 * </ul>
 */
final class SilenceMember {

    /**
     * The retry interval of the write that detects when a member serves again. If the member ignores earlier writes,
     * this is the resolution of the measured time.
     */
    private static final Duration SERVE_RETRY = Duration.ofMillis(50);

    private final PrintStream out;
    private final ProductAdapter adapter;
    private final ReplicatedMap map;
    private final RetryingClient client;

    SilenceMember(RunPlan plan, MemberLocation location, PrintStream out) throws Exception {
        this.out = out;
        LogMap.Replica replica = new LogMap.Replica(location.index());
        adapter = plan.product().factory().join(location, replica);
        map = adapter.map().orElse(new LogMap(adapter, replica));
        client = new RetryingClient(map, plan.members(), location.index(), plan.size());
    }

    static BitSet keys(String answer) {
        return BitSet.valueOf(HexFormat.of().parseHex(answer));
    }

    private static String text(BitSet keys) {
        return HexFormat.of().formatHex(keys.toByteArray());
    }

    void runCommands() throws IOException {
        out.println("READY");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] words = line.split(" ");
            out.println(words[0] + " " + answer(words));
        }
    }

    private Object answer(String[] words) throws IOException {
        return switch (words[0]) {
            case "LEADER" -> adapter.isLeader();
            case "YOUNGEST" -> adapter.isYoungest();
            case "FILL" -> done(adapter.largeState().orElseThrow()::fill);
            case "SIZE" -> adapter.largeState().orElseThrow().size();
            case "GO" -> done(client::start);
            case "STOP" -> done(client::stop);
            case "REST" -> done(() -> client.restUntil(Long.parseLong(words[1])));
            case "WAIT" -> client.takeLongestNanos();
            case "SERVE" ->
                client.write(SERVE_RETRY, Duration.ofMillis(Long.parseLong(words[1]))) ? System.nanoTime() : "never";
            case "ACKNOWLEDGED" -> text(client.acknowledged());
            case "ROWS" -> text(rows());
            default -> throw new IOException("unknown command: " + words[0]);
        };
    }

    private static String done(Runnable action) {
        action.run();
        return "done";
    }

    private BitSet rows() {
        BitSet keys = new BitSet();
        map.rows().keySet().forEach(keys::set);
        return keys;
    }
}
