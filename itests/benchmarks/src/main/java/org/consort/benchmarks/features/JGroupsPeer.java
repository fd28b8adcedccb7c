package org.consort.benchmarks.features;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.consort.benchmarks.JGroupsAdapter;
import org.jgroups.Address;
import org.jgroups.JChannel;

/**
 * Plain messages between JGroups channels in this JVM. Each message begins with the number of its caller, so that the
 * member that delivers it can wake that caller.
 */
final class JGroupsPeer {

    private final Members<JChannel> channels;
    private volatile List<Arrivals> callers = List.of();

    /**
     * Starts the channels.
     *
     * @param ordering the XML element of the protocol that orders multicasts; empty for none
     * @param offset a caller waits for the delivery at the member that comes this many places after its own
     */
    private JGroupsPeer(Testbed testbed, String ordering, int offset) throws Exception {
        channels = testbed.startMembers(
                testbed.stack().jgroupsOptions(),
                location -> testbed.closeLater(JGroupsAdapter.connect(ordering, location, (buffer, from, length) -> {
                    int caller = ByteBuffer.wrap(buffer).getInt(from);
                    if (Members.indexOf(caller + offset, location.members()) == location.index()) {
                        callers.get(caller).arrive();
                    }
                })));
    }

    /** Multicasts a message of the trial's size in total order, and waits until its sender has delivered it. */
    static Side ordered(Stack stack) {
        return Side.of(sequencerName(stack), trial -> sequencer(trial).send(trial, 1, trial.size(), true));
    }

    /** Like {@link #ordered}, but sends as many messages as the trial's size before it waits. */
    static Side orderedBurst(Stack stack, int bytes) {
        return Side.of(sequencerName(stack), trial -> sequencer(trial).send(trial, trial.size(), bytes, true));
    }

    /** Sends as many messages as the trial's size to another member, and waits until they have arrived. */
    static Side directBurst(Stack stack, int bytes) {
        return Side.of(
                stack.overJGroupsTransport("JGroups send"),
                trial -> trial.testbed()
                        .shared("jgroups", () -> new JGroupsPeer(trial.testbed(), "", 1))
                        .send(trial, trial.size(), bytes, false));
    }

    private static String sequencerName(Stack stack) {
        return stack.overJGroupsTransport("JGroups SEQUENCER") + " (not uniform)";
    }

    private static JGroupsPeer sequencer(Trial trial) throws Exception {
        return trial.testbed().shared("jgroups-sequencer", () -> new JGroupsPeer(trial.testbed(), "<SEQUENCER/>", 0));
    }

    private Operation send(Trial trial, int count, int bytes, boolean isMulticast) {
        List<Arrivals> arrivals = Stream.generate(() -> new Arrivals(count))
                .limit(trial.callers())
                .toList();
        callers = arrivals;
        List<byte[]> messages = Data.numbered(trial.callers(), bytes);
        return Operation.countedAs(count, (caller, round) -> {
            Address to = isMulticast ? null : channels.at(caller + 1).getAddress();
            for (int i = 0; i < count; i++) {
                channels.at(caller).send(to, messages.get(caller));
            }
            arrivals.get(caller).await();
        });
    }
}
