package org.consort.collectives.machine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.LongStream;
import org.consort.Member;
import org.consort.collectives.FailureMode;
import org.consort.collectives.Reduction;
import org.consort.spi.ByteWriter;
import org.consort.testkit.abstraction.ClusterNode;
import org.consort.testkit.abstraction.ModelCluster;
import org.consort.testkit.abstraction.OrderedEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Tests the entries and snapshots of each version level at a member that has no rank. Never change the files. */
class LevelsTest {

    private static final Path LEVEL_1 = Path.of("src/test/resources/levels/formats/collectives-1");
    private static final Operation SUM = new Operation(Operation.Kind.ALL_REDUCE, ElementType.LONG, Reduction.SUM, 0);
    private static final Elements DATA =
            Elements.copyOf(SUM.type(), LongStream.range(0, 513).toArray());

    private final Cluster cluster = new Cluster();
    private final ClusterNode<CollectivesStateMachine> observer = cluster.nodes.get(2);
    private long index = cluster.index();

    @Test
    void level_0_neither_writes_nor_applies_a_call_with_more_than_4_kib() {
        join();
        byte[] before = observer.save();

        apply(0, call(1));
        assertArrayEquals(before, observer.save());

        apply(0, call(0));
        apply(1, call(0));
        assertEquals("waits for [m0, m1] to receive the data of operation 1", status());
    }

    @Test
    void operation_transfers_its_data_if_the_level_is_raised_between_its_calls() {
        join();
        apply(0, call(0));
        observer.machine.levelChanged(1);
        apply(1, call(1));

        assertEquals("waits for [m0, m1] to receive the data of operation 1", status());
    }

    @Test
    void frozen_entry_of_level_1_completes_the_operation_in_the_frozen_snapshot() throws IOException {
        byte[] snapshot = Files.readAllBytes(LEVEL_1.resolve("snapshot"));
        observer.restore(snapshot);
        observer.machine.levelChanged(1);
        assertArrayEquals(snapshot, observer.save());
        assertArrayEquals(Files.readAllBytes(LEVEL_1.resolve("entry")), call(1));

        apply(1, call(1));

        assertEquals("waits for [m0, m1] to call operation 2", status());
    }

    @Test
    @EnabledIfSystemProperty(named = "consort.freeze.collectives", matches = "1")
    void generate_the_frozen_files_of_level_1() throws IOException {
        observer.machine.levelChanged(1);
        join();
        apply(0, call(1));
        Files.createDirectories(LEVEL_1);
        Files.write(LEVEL_1.resolve("snapshot"), observer.save(), StandardOpenOption.CREATE_NEW);
        Files.write(LEVEL_1.resolve("entry"), call(1), StandardOpenOption.CREATE_NEW);
    }

    private void join() {
        Command join =
                Command.of(Command.Type.JOIN, "job", 1, body -> body.putInt(2).putByte(FailureMode.ABORT.ordinal()));
        apply(0, join.write(new ByteWriter()).toBytes());
        apply(1, join.write(new ByteWriter()).toBytes());
    }

    /** Returns the entry that a member writes for a call at this level. */
    private static byte[] call(int level) {
        Contribution call = Contribution.of(SUM, DATA, Contribution.inlineLimitBytes(level, 2));
        return Command.of(call.commandType(), "job", 1, call::write)
                .write(new ByteWriter())
                .toBytes();
    }

    private void apply(int sender, byte[] entry) {
        observer.machine.apply(
                new OrderedEntry(++index, cluster.nodes.get(sender).member, false, ByteBuffer.wrap(entry)));
    }

    private String status() {
        return cluster.settled(observer.machine.status()).get("job");
    }

    private static final class Cluster extends ModelCluster<ClusterNode<CollectivesStateMachine>> {

        Cluster() {
            super(3);
            start();
        }

        @Override
        protected ClusterNode<CollectivesStateMachine> newNode(Member member) {
            return new ClusterNode<>(this, member, CollectivesModel::new, CollectivesStateMachine.class);
        }
    }
}
