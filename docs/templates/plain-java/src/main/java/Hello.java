import org.consort.*;
import org.consort.objects.*;

public class Hello {
    public static void main(String[] args) throws Exception {
        try (Node node = Node.start(NodeSettings.named("node-" + args[0]).with("tcp", "port", args[0]))) {
            Group group = node.join(GroupSettings.named("hello").seeds("127.0.0.1:7800", "127.0.0.1:7801"));
            LeaderElection.of(group, "greeter").run(grant -> System.out.println("leading"));
            System.out.println("start " + DistributedCounter.of(group, "starts").incrementAndGet());
            System.in.read(); // a member until Enter
        }
    }
}
