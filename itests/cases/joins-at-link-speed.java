// Nodes join over links of 8, 20 and 100 Mbit/s, while a member writes.
// Each gets the state once, at the speed of the link; the writer never waits longer than 250 ms.
import java.util.*;

class JoinsAtLinkSpeed {
    static final int ROW_BYTES = 100_000;
    /** The state takes this long on each link. */
    static final int SECONDS = 5;

    public static void main(String[] a) throws Exception {
        Kit.sh("hosts 5");
        Kit.Remote first = Kit.Remote.host(1, 1), second = Kit.Remote.host(2, 1);
        second.in(2, 30);
        first.ask("create");
        List<String> saw = new ArrayList<>();
        boolean right = true;
        int host = 3, rows = 0;
        for (int megabits : new int[] {8, 20, 100}) {
            Kit.sh("rate 1 10000000");
            int more = megabits * 125_000 * SECONDS / ROW_BYTES - rows;
            first.ask("fill " + more + " " + ROW_BYTES + " " + host, 60);
            rows += more;
            if (host == 3) {
                second.ask("load 1 10");
            }
            Kit.sh("rate 1 " + megabits * 1000);
            Kit.Remote joiner = Kit.Remote.host(host, 1);
            second.ask("pause");
            long began = System.nanoTime();
            boolean in = joiner.in(3, 40);
            long millis = (System.nanoTime() - began) / 1_000_000, pause = Long.parseLong(second.ask("pause"));
            // On the wire, with all headers, and with the log of the writer.
            long percent = received(host++) * 100 / ((long) rows * ROW_BYTES);
            // A new JVM needs a while to find the group.
            right &= in && percent <= 110 && pause <= 250 && millis <= SECONDS * 1_100 + 4_000;
            saw.add(megabits + " Mbit/s: " + (in ? "" : "not in after ") + millis + " ms, " + percent + " %, pause " + pause + " ms");
            joiner.kill();
            second.in(2, 30);
        }
        Kit.end(right, String.join("; ", saw));
    }

    static long received(int host) throws Exception {
        Process p = new ProcessBuilder("ip", "netns", "exec", System.getenv("NET") + "-" + host, "cat", "/sys/class/net/eth0/statistics/rx_bytes").start();
        return Long.parseLong(new String(p.getInputStream().readAllBytes()).strip());
    }
}
