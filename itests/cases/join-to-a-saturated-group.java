// One of two members sends as fast as it can, on both protocols. A node joins them over a link of 8, 20 or 100 Mbit/s.
// It gets in, the state is sent once, and the writer never waits longer than 250 ms.
import java.util.*;

class JoinToASaturatedGroup {
    static final int ROW_BYTES = 100_000;
    /** The state takes this long on each link. */
    static final int SECONDS = 3;

    public static void main(String[] a) throws Exception {
        Kit.sh("hosts 3");
        List<String> saw = new ArrayList<>();
        boolean right = true;
        for (String protocol : List.of("ring", "quorum")) {
            for (int megabits : protocol.equals("ring") ? List.of(8, 100) : List.of(20)) {
                String[] settings = {"protocol=" + protocol, "-Dconsort.data=" + Kit.WORK.resolve(protocol + megabits)};
                Kit.sh("rate_to 3 " + megabits * 1000);
                Kit.Remote first = Kit.Remote.host(1, 1, settings), second = Kit.Remote.host(2, 1, settings);
                second.in(2, 30);
                first.ask("create");
                first.ask("fill " + megabits * 125_000 * SECONDS / ROW_BYTES + " " + ROW_BYTES, 60);
                long transfers = Long.parseLong(first.ask("stat transfers.sent"));
                second.ask("flood 32 1000");
                Kit.Remote joiner = Kit.Remote.host(3, 1, settings);
                second.ask("pause");
                long began = System.nanoTime();
                boolean in = joiner.in(3, 70);
                long millis = (System.nanoTime() - began) / 1_000_000, pause = Long.parseLong(second.ask("pause"));
                transfers = Long.parseLong(first.ask("stat transfers.sent")) - transfers;
                right &= in && transfers == 1 && pause <= 250;
                saw.add(protocol + " " + megabits + ": " + (in ? "" : "not in after ") + millis + " ms, sent " + transfers + "x, pause " + pause + " ms");
                for (Kit.Remote each : List.of(joiner, second, first)) {
                    each.kill();
                }
            }
        }
        Kit.end(right, String.join("; ", saw));
    }
}
