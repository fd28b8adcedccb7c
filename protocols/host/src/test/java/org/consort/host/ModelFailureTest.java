package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.host.wire.Entries;
import org.consort.spi.MalformedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames, entries and models report malformed input with the same exception, but only a frame may be dropped for it. */
class ModelFailureTest {

    private final TestCluster cluster = new TestCluster("a", "b", "c");

    @ParameterizedTest
    @ValueSource(strings = {"viewChanged", "tallied", "alarm"})
    void a_model_that_fails_to_decode_ends_its_member_with_that_reason(String method) {
        cluster.startAll("a", "b", "c");
        cluster.history("b").misreadsIn = method;

        switch (method) {
            case "viewChanged" -> cluster.kill("c");
            case "tallied" -> cluster.history("a").add("vote");
            default -> cluster.history("b").context.callAfter(0, 1);
        }

        Group b = cluster.group("b");
        cluster.network.await("b ends", () -> b.state() == Group.State.LEFT);
        assertTrue(b.stateDetail().contains("threw " + MalformedException.class.getName()), b.stateDetail());
    }

    @Test
    void all_members_skip_a_malformed_tally() {
        cluster.startAll("a", "b", "c");
        var skipped = ((HostedGroup) cluster.group("c"))
                .local()
                .orElseThrow()
                .submissions()
                .submit(Entries.TALLY, Entries.MESSAGE_TARGET, ByteBuffer.allocate(3), Delivery.ATOMIC);
        cluster.network.await("the tally", skipped::isDone);

        cluster.history("a").add("next");

        for (String name : List.of("a", "b", "c")) {
            cluster.network.await(
                    name + " applies the next entry",
                    () -> cluster.history(name).entries.size() == 1);
            assertEquals(Group.State.ACTIVE, cluster.group(name).state());
        }
    }
}
