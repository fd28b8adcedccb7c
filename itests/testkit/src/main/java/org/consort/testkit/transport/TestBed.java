package org.consort.testkit.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;

/**
 * The transports and members of one test. Closing it closes them all, and fails if a member has seen the contract
 * violated.
 */
public final class TestBed implements AutoCloseable {

    /** The largest frame of members, in bytes. */
    public static final int FRAME_LIMIT_BYTES = 1 << 20;

    /** The interval at which members dial again, in nanoseconds. */
    public static final long PROBE_NANOS = 50_000_000;

    private final Function<Map<String, String>, Transport> opener;
    private final Await await;
    private final List<Transport> transports = new ArrayList<>();
    private final List<TestMember> members = new ArrayList<>();

    TestBed(Function<Map<String, String>, Transport> opener, Await await) {
        this.opener = opener;
        this.await = await;
    }

    /** How to wait in this test. */
    public Await await() {
        return await;
    }

    /** Opens a transport at its own address. */
    public Transport transport() {
        return transport(Map.of());
    }

    /** Opens a transport at its own address, with these settings. */
    public Transport transport(Map<String, String> settings) {
        return keep(opener.apply(settings));
    }

    /** Adds a transport that is closed with the others. */
    public Transport keep(Transport made) {
        transports.add(made);
        return made;
    }

    /** A member with its own transport, in the group {@code g}, of incarnation 1. */
    public TestMember member(String name) {
        return member(transport(), "g", new MemberId(name, 1));
    }

    /** A member of a group. */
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
