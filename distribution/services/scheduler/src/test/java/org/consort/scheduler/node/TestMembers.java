package org.consort.scheduler.node;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.scheduler.Scheduler;

/** Complete nodes of one group in this JVM, each with a scheduler. Their names are a, b and c. */
final class TestMembers implements AutoCloseable {

    private final List<Node> nodes = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private final List<GroupScheduler> schedulers = new ArrayList<>();

    TestMembers(Path folder, Capacity... capacities) throws Exception {
        this(folder, "", capacities);
    }

    TestMembers(Path folder, String operators, Capacity... capacities) throws Exception {
        Path secrets =
                Files.writeString(Files.createTempFile(folder, "secrets", ""), "k1 = " + "0123456789abcdef".repeat(4));
        for (Capacity capacity : capacities) {
            String name = String.valueOf((char) ('a' + nodes.size()));
            Node node =
                    Node.start(NodeSettings.named(name).with("tcp", "port", "0").property("letter", name));
            nodes.add(node);
            Group group = node.join(GroupSettings.named("work")
                    .seeds(seeds())
                    .with("found.delay.ms", "0")
                    // On a busy machine, the first use of a cipher takes longer than the default allows.
                    .with("suspicion.timeout.ms", "20000")
                    .with("security.operators", operators)
                    .with("security.secrets", secrets.toString()));
            groups.add(group);
            group.joined().join();
            schedulers.add(new GroupScheduler(group, folder.resolve(name).toString(), capacity));
        }
    }

    private String[] seeds() {
        return groups.isEmpty()
                ? new String[0]
                : new String[] {groups.get(0).view().oldest().addresses().get("tcp")};
    }

    Group group(int member) {
        return groups.get(member);
    }

    Scheduler at(int member) {
        return schedulers.get(member).api();
    }

    GroupScheduler scheduler(int member) {
        return schedulers.get(member);
    }

    /** Replaces the scheduler of a member that stays in the group. */
    void reopen(int member, Path folder, Capacity capacity) throws Exception {
        schedulers.get(member).close();
        schedulers.set(
                member,
                new GroupScheduler(groups.get(member), folder.resolve("again").toString(), capacity));
    }

    /** Makes the member leave. */
    void leave(int member) {
        groups.get(member).leave().join();
    }

    @Override
    public void close() throws Exception {
        for (GroupScheduler scheduler : schedulers) {
            scheduler.close();
        }
        nodes.forEach(Node::close);
    }
}
