package org.consort.testkit.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;

/**
 * The transports and members of one test. Closing the test bed closes them all, and fails the test if a member has
 * observed a violation of the contract.
 */
public final class TestBed implements AutoCloseable {

    /** The frame size limit of the members' channels, in bytes. */
    public static final int FRAME_LIMIT_BYTES = 1 << 20;

    /** The interval at which members retry a connection, in nanoseconds. */
    public static final long PROBE_NANOS = 50_000_000;

    private final Function<Map<String, String>, Transport> opener;
    private final Await await;
    private final List<Transport> transports = new ArrayList<>();
    private final List<TestMember> members = new ArrayList<>();

    TestBed(Function<Map<String, String>, Transport> opener, Await await) {
        this.opener = opener;
        this.await = await;
    }

    /** Returns the {@code Await} with which this test waits for conditions. */
    public Await await() {
        return await;
    }

    /** Opens a new transport at a free address. */
    public Transport transport() {
        return transport(Map.of());
    }

    /** Opens a new transport at a free address, with the given settings. */
    public Transport transport(Map<String, String> settings) {
        return keep(opener.apply(settings));
    }

    /** Registers a transport to be closed with the test bed, and returns it. */
    public Transport keep(Transport made) {
        transports.add(made);
        return made;
    }

    /** Creates a member of the group {@code g} with incarnation 1, on a new transport. */
    public TestMember member(String name) {
        return member(transport(), "g", new MemberId(name, 1));
    }

    /** Creates a member of the given group on the given transport. */
    public TestMember member(Transport transport, String group, MemberId id) {
        TestMember made =
                new TestMember(transport, new ChannelRequest(group, id, FRAME_LIMIT_BYTES, PROBE_NANOS), await);
        members.add(made);
        return made;
    }

    @Override
    public void close() {
        transports.forEach(Transport::close);
        List<String> violations = new ArrayList<>();
        members.forEach(member -> violations.addAll(member.violations()));
        if (!violations.isEmpty()) {
            throw new AssertionError("the contract was violated: " + violations);
        }
    }
}
