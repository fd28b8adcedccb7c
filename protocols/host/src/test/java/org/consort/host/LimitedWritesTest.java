package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.consort.Group;
import org.consort.host.base.wire.FrameKind;
import org.junit.jupiter.api.Test;

/** What a member shows while a sponsor limits its writes. */
class LimitedWritesTest {

    @Test
    void a_member_names_the_sponsor_until_the_request_expires() {
        TestCluster cluster = new TestCluster("a");
        cluster.startAll("a", "b");
        Group b = cluster.group("b");
        ByteBuffer frame = ByteBuffer.allocate(FrameKind.HEADER + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        frame.put(0, (byte) FrameKind.THROTTLE).putLong(FrameKind.HEADER, 100_000);

        cluster.transport("b").inject("orders", cluster.group("a").self(), frame);
        cluster.network.run(200);

        assertEquals(Group.State.ACTIVE, b.state());
        assertTrue(b.stateDetail().contains("slowed down until a node that joins through a"), b.stateDetail());
        cluster.network.run(1_000);
        assertEquals("", b.stateDetail());
    }
}
