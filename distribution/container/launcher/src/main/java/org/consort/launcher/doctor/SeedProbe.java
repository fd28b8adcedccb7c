package org.consort.launcher.doctor;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.base.security.SecuritySettings;
import org.consort.spi.Settings;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.consort.spi.transport.TransportFactory;

/**
 * Finds out which member is at an address, using the node's own transport but another port. The probe only sends a
 * greeting and opens no link, so the group does not notice it. Answers arrive on the transport's thread.
 */
final class SeedProbe implements ChannelHandler {

    private static final int FRAME_BYTES = 1 << 16;
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * The maximum wait for all replies. It exceeds the {@code handshake.ms} after which a transport reports that an
     * address does not answer.
     */
    private static final long LONGEST_SECONDS = 12;

    /**
     * The result for one address.
     *
     * @param member the member at the address; empty if no member has answered
     * @param refusal the kind of failure, if no member has answered
     * @param why the reason for the failure, as a text for the user
     */
    record Reply(Optional<MemberId> member, Optional<ConnectFailure> refusal, String why) {}

    /**
     * What a probe has found.
     *
     * @param replies the results by address
     * @param conditions what is wrong with this node's own certificate
     */
    record Result(Map<String, Reply> replies, List<Group.Condition> conditions) {}

    private final Set<String> addresses;
    private final Map<String, Reply> replies = new ConcurrentHashMap<>();
    private final CountDownLatch missing;

    private SeedProbe(Set<String> addresses) {
        this.addresses = addresses;
        this.missing = new CountDownLatch(addresses.size());
    }

    /**
     * Probes all addresses at the same time.
     *
     * @throws IllegalArgumentException if the transport refuses its settings
     * @throws java.io.UncheckedIOException if the transport can't open; the message gives the reason
     */
    static Result send(TransportFactory factory, CheckedNode.Port port, Protected request, Set<String> to)
            throws InterruptedException {
        Map<String, String> settings = new TreeMap<>(port.settings());
        settings.remove("name");
        settings.put("port", "0");
        // Use a long timeout, because this JVM has just started and is slow. With a node's usual timeout, it might
        // wrongly report that other nodes do not answer.
        settings.putIfAbsent("handshake.ms", "10000");
        SeedProbe probe = new SeedProbe(to);
        try (Transport transport = factory.open(new Settings("transport " + port.type(), settings))) {
            Channel channel = request.protection().apply(transport).open(request.channel(), probe);
            probe.missing.await(LONGEST_SECONDS, TimeUnit.SECONDS);
            channel.thread().execute(channel::close);
            return new Result(Map.copyOf(probe.replies), transport.conditions());
        }
    }

    /**
     * The channel to open for the probe, and its protection.
     *
     * @param protection wraps a transport with the group's security level
     */
    record Protected(ChannelRequest channel, UnaryOperator<Transport> protection) {}

    /**
     * Returns the channel request with which a member of the group would greet other nodes.
     *
     * @throws IllegalArgumentException if the group's security settings are invalid
     */
    static Protected request(CheckedNode.Group group, MemberId self) {
        Settings settings = new Settings("group " + group.name(), group.settings());
        GroupSecurity security = GroupSecurity.read(group.name(), SecuritySettings.of(settings), () -> {});
        return new Protected(new ChannelRequest(group.name(), self, FRAME_BYTES, PROBE_NANOS), security::over);
    }

    private void reply(String address, Reply reply) {
        if (replies.put(address, reply) == null) {
            missing.countDown();
        }
    }

    @Override
    public void opened(Channel channel) {
        addresses.forEach(channel::greet);
    }

    @Override
    public void greeted(String address, MemberId peer) {
        reply(address, new Reply(Optional.of(peer), Optional.empty(), ""));
    }

    @Override
    public void refused(String address, ConnectFailure refusal, String why) {
        reply(address, new Reply(Optional.empty(), Optional.of(refusal), why));
    }
}
