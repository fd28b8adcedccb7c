// The only member has 50 MB of state and no space on its disk. A node fails to join over a slow link. Then the link is fast.
// The node reports the full disk at first, and gets in afterwards.
import java.nio.file.*;

class JoinThroughAMemberWithAFullDisk {
    public static void main(String[] a) throws Exception {
        Kit.sh("hosts 2");
        Kit.sh("rate_to 2 50000");
        Path data = Files.createDirectories(Kit.WORK.resolve("full"));
        Kit.Remote member = Kit.Remote.start("a", "ip", "netns", "exec", System.getenv("NET") + "-1",
                "sh", "-c", "mount -t tmpfs -o size=1m tmpfs \"$0\" && exec \"$@\"", data.toString(), "--",
                "tcp.bind=10.99.0.1", "tcp.port=7800", "security.unprotected=true", "seeds=10.99.0.1:7800", "-Dconsort.data=" + data);
        member.in(1, 20);
        member.ask("create");
        member.ask("fill 500 100000", 60);
        Kit.Remote joiner = Kit.Remote.host(2, 1);
        String slow = "";
        for (int i = 0; i < 20 && !slow.contains("No space") && !joiner.in(2, 1); i++) {
            slow = joiner.ask("state");
        }
        Kit.sh("rate_to 2 10000000");
        boolean in = joiner.in(2, 30);
        Kit.end(slow.contains("No space") && in, "slow: " + slow + "; fast: " + joiner.ask("state"));
    }
}
