package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.consort.Group;
import org.consort.host.base.wire.FrameKind;
import org.junit.jupiter.api.Test;

/** Tests the status that a member reports while a sponsor throttles its writes. */
class LimitedWritesTest extends Scenarios {

    @Test
    void throttled_member_names_the_sponsor_in_its_status_until_the_throttle_expires() {
        cluster.seeds("a");
        cluster.startAll("a", "b");
        Group b = cluster.group("b");
        ByteBuffer frame = ByteBuffer.allocate(FrameKind.HEADER + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        frame.put(0, (byte) FrameKind.THROTTLE).putLong(FrameKind.HEADER, 100_000);

        cluster.jvm("b").receive(cluster.group("a").self(), frame);
        cluster.run(200);

        assertEquals(Group.State.ACTIVE, b.state());
        assertTrue(b.stateDetail().contains("slowed down until a node that joins through a"), b.stateDetail());
        cluster.run(1_000);
        assertEquals("", b.stateDetail());
    }
}
