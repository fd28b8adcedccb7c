package org.consort.benchmarks;

import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.processes.Await;
import org.jgroups.JChannel;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.raft.Options;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/**
 * Adapts jgroups-raft. Messages are submitted with {@code RaftHandle.setAsync}, and delivered through {@code apply} at
 * every member.
 */
public final class JGroupsRaftAdapter implements ProductAdapter {

    static final Set<String> OPTIONS = Stream.concat(
                    JGroupsStack.OPTIONS.stream(), Stream.of("log", "commits", "maxlog"))
            .collect(Collectors.toUnmodifiableSet());

    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(30);

    private final JChannel channel;
    private final RaftHandle handle;
    private final RAFT raft;
    private final Options noReturn = Options.create(true);

    public JGroupsRaftAdapter(MemberLocation location, Sink sink) throws Exception {
        channel = new JChannel(new ByteArrayInputStream(stack(location).getBytes(StandardCharsets.UTF_8)));
        channel.name(name(location.index()));
        handle = new RaftHandle(channel, new Machine(sink));
        raft = channel.getProtocolStack().findProtocol(RAFT.class);
        location.awaitTurn();
        channel.connect("raft" + location.basePort());
        location.passTurn();
        Await.until(
                STARTUP_TIMEOUT,
                "a view of all, and a leader",
                () -> channel.getView().size() == location.members() && raft.leader() != null);
        JGroupsStack.settle();
    }

    public RaftHandle handle() {
        return handle;
    }

    @Override
    public void submit(byte[] message) throws Exception {
        handle.setAsync(message, 0, message.length, noReturn).whenComplete((nothing, failure) -> {
            if (failure != null) {
                System.err.println("given up: " + failure);
            }
        });
    }

    @Override
    public boolean isLeader() {
        return channel.getAddress().equals(raft.leader());
    }

    @Override
    public void close() {
        channel.close();
    }

    private static String name(int member) {
        return String.valueOf((char) ('A' + member));
    }

    private static String stack(MemberLocation location) throws IOException, InterruptedException {
        return """
                <config xmlns="urn:org:jgroups">
                %s%s
                <pbcast.NAKACK2 use_mcast_xmit="false"/><UNICAST3/>
                <pbcast.STABLE desired_avg_gossip="50s" max_bytes="4M"/><raft.NO_DUPES/>
                <pbcast.GMS print_local_addr="false" join_timeout="2s"/>
                %s<FRAG4 frag_size="60K"/><raft.ELECTION/>%s<raft.REDIRECT/>
                </config>
                """.formatted(
                        JGroupsStack.transport(location),
                        JGroupsStack.detection(location),
                        JGroupsStack.credits(location),
                        raft(location));
    }

    private static String raft(MemberLocation location) {
        String members = IntStream.range(0, location.members())
                .mapToObj(JGroupsRaftAdapter::name)
                .collect(Collectors.joining(","));
        return """
                <raft.RAFT members="%s" raft_id="%s" log_dir="%s" %s send_commits_immediately="%s" max_log_size="%s"/>
                """.formatted(
                        members,
                        name(location.index()),
                        location.folder(),
                        log(location.options().text("log", "memory")),
                        location.options().text("commits", "true"),
                        location.options().text("maxlog", "100000000"));
    }

    private static String log(String kind) {
        return switch (kind) {
            case "memory" -> "log_class=\"org.jgroups.protocols.raft.InMemoryLog\"";
            case "file", "fsync" ->
                "log_class=\"org.jgroups.protocols.raft.FileBasedLog\" log_use_fsync=\"" + kind.equals("fsync") + "\"";
            default -> throw new IllegalArgumentException("log=" + kind + ": memory, file or fsync is needed");
        };
    }

    private record Machine(Sink sink) implements StateMachine {

        // jgroups-raft represents an empty result as null.
        @SuppressWarnings("NullAway")
        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serialize) {
            sink.deliver(data, offset, length);
            return null;
        }

        @Override
        public void readContentFrom(DataInput in) {}

        @Override
        public void writeContentTo(DataOutput out) {}
    }
}
