package org.consort.benchmarks.features;

import org.consort.benchmarks.JGroupsRaftAdapter;
import org.jgroups.raft.RaftHandle;

/** The members of jgroups-raft in this JVM. Their state machine ignores its commands. */
final class RaftPeer {

    private RaftPeer() {}

    private static Members<RaftHandle> of(Trial trial) throws Exception {
        Testbed testbed = trial.testbed();
        return testbed.shared(
                "jgroups-raft",
                () -> testbed.startMembers(
                                testbed.stack().jgroupsOptions(),
                                location -> testbed.closeLater(
                                        new JGroupsRaftAdapter(location, (buffer, offset, length) -> {})))
                        .leaderFirst(JGroupsRaftAdapter::isLeader)
                        .map(JGroupsRaftAdapter::handle));
    }

    private static String name(Stack stack) {
        return stack.overJGroupsTransport("jgroups-raft") + (stack.isDurable() ? " with fsync" : "");
    }

    /** Commits a command of the trial's size. */
    static Side command(Stack stack) {
        return Side.of(name(stack), trial -> {
            Members<RaftHandle> handles = of(trial);
            byte[] command = Data.bytes(trial.size());
            return (caller, round) -> handles.at(caller).set(command, 0, command.length);
        });
    }

    /** Submits as many commands as the trial's size, and then waits for them. */
    static Side burst(Stack stack, int bytes) {
        return Side.of(name(stack), trial -> {
            Members<RaftHandle> handles = of(trial);
            byte[] command = Data.bytes(bytes);
            return Operation.burst(
                    trial.size(), (caller, position) -> handles.at(caller).setAsync(command, 0, bytes));
        });
    }
}
