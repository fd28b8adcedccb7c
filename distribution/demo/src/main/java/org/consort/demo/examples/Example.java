package org.consort.demo.examples;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;

/** The code that each member runs in an example program. */
@FunctionalInterface
interface Example {

    int MEMBERS = 3;

    /**
     * Does this member's work, and returns the result, which must be the same at all members.
     *
     * @param member 0, 1 or 2. The replacement of a killed process has the same number
     */
    String work(Group group, int member) throws Exception;

    /**
     * Joins the group, and runs the example. The process stays a member until its standard input is closed, because the
     * other members may need its state.
     *
     * @param arguments the number of this member, and the ports of all members
     */
    static void run(String[] arguments, Example example) throws IOException {
        int member = Integer.parseInt(arguments[0]);
        List<String> ports = List.of(arguments).subList(1, arguments.length);
        Node node = Node.start(NodeSettings.named("member-" + member).with("tcp", "port", ports.get(member)));
        String[] seeds = ports.stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
        Group group = node.join(GroupSettings.named("example").seeds(seeds));
        new Thread(() -> report(example, group, member), "example").start();
        System.in.transferTo(OutputStream.nullOutputStream());
        System.exit(0);
    }

    private static void report(Example example, Group group, int member) {
        try {
            group.joined().join();
            System.out.println("result: " + example.work(group, member));
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
    }
}
