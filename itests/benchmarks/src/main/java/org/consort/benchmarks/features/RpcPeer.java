package org.consort.benchmarks.features;

import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.consort.benchmarks.JGroupsAdapter;
import org.consort.processes.Await;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.blocks.MethodCall;
import org.jgroups.blocks.RequestOptions;
import org.jgroups.blocks.RpcDispatcher;

/** Remote calls between JGroups channels in this JVM. The calls are neither ordered nor replicated. */
final class RpcPeer {

    private static final RequestOptions BLOCKING = RequestOptions.SYNC().timeout(Await.LONG.toMillis());

    /** The object that receives the calls at each member. */
    public static final class Target {

        private final AtomicLong calls = new AtomicLong();

        public long call(Object argument) {
            return calls.incrementAndGet();
        }
    }

    private RpcPeer() {}

    private static Members<RpcDispatcher> of(Trial trial) throws Exception {
        Testbed testbed = trial.testbed();
        Method method = Target.class.getMethod("call", Object.class);
        return testbed.shared(
                "jgroups-rpc",
                () -> testbed.startMembers(testbed.stack().jgroupsOptions(), location -> {
                    JChannel channel =
                            testbed.closeLater(JGroupsAdapter.connect("", location, (buffer, offset, length) -> {}));
                    return new RpcDispatcher(channel, new Target()).setMethodLookup(id -> method);
                }));
    }

    /** Calls another member with bytes of the trial's size. */
    static Side toOne(Stack stack) {
        return Side.of(stack.overJGroupsTransport("JGroups RPC to one"), trial -> {
            Members<RpcDispatcher> members = of(trial);
            Members<Address> addresses =
                    members.map(member -> member.getChannel().getAddress());
            Object argument = Data.bytes(trial.size());
            return (caller, round) -> members.at(caller)
                    .callRemoteMethod(addresses.at(caller + 1), new MethodCall((short) 0, argument), BLOCKING);
        });
    }

    /**
     * Calls all members, and waits for their answers.
     *
     * @param calls how many such calls one operation makes, one after the other
     * @param argumentOfSize makes the argument from the trial's size
     */
    static Side toAll(Stack stack, int calls, IntFunction<Object> argumentOfSize) {
        String name = calls == 1 ? "JGroups RPC to all" : calls + " JGroups RPCs to all";
        return Side.of(stack.overJGroupsTransport(name), trial -> {
            Members<RpcDispatcher> members = of(trial);
            Object argument = argumentOfSize.apply(trial.size());
            return (caller, round) -> {
                for (int i = 0; i < calls; i++) {
                    var answers =
                            members.at(caller).callRemoteMethods(null, new MethodCall((short) 0, argument), BLOCKING);
                    if (answers.getResults().size() != members.size()) {
                        throw new IllegalStateException("answers are missing: " + answers);
                    }
                }
            };
        });
    }
}
