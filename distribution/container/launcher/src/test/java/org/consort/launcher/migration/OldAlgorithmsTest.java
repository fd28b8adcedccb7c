package org.consort.launcher.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.LongStream;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.junit.jupiter.api.Test;

/** Tests the refusals of a busy service, which need more calls than a frozen log should have. */
class OldAlgorithmsTest {

    private static final MemberId REPLICA = new MemberId("a", 1);
    private static final List<MemberId> MEMBERS = List.of(REPLICA);

    private final OldState state = new OldState(0);

    @Test
    void active_service_refuses_calls_until_a_replica_reports_a_mark() {
        OldAlgorithm active = new OldActive(state);
        active.changed(MEMBERS, MEMBERS, 0);
        assertEquals(4096, accepted(active, 1));

        active.receive(
                REPLICA, ByteReader.of(new ByteWriter().putByte(1).putLong(128).buffer()), 5001);

        assertEquals(128, accepted(active, 5002));
        assertEquals(4096 + 128, state.operations().size());
    }

    @Test
    void hot_standby_refuses_calls_until_the_primary_of_the_term_has_answered_some() {
        OldAlgorithm standby = new OldHotStandby(state);
        standby.changed(MEMBERS, MEMBERS, 7);
        assertEquals(1024, accepted(standby, 10));

        for (long term : new long[] {6, 7}) {
            ByteWriter outcome =
                    new ByteWriter().putLong(term).putLong(1).putFlag(false).putBytes(new byte[1]);
            standby.receive(
                    REPLICA,
                    ByteReader.of(
                            outcome.putLong(10 + term).putBytes(new byte[0]).buffer()),
                    6000 + term);
        }

        assertEquals(1, accepted(standby, 7000));
        assertEquals(6007, state.operations().get(0).index());
    }

    private static long accepted(OldAlgorithm algorithm, long firstIndex) {
        return LongStream.range(firstIndex, firstIndex + 5000)
                .filter(index -> algorithm.order(new OldCall(index, REPLICA, new byte[1])))
                .count();
    }
}
