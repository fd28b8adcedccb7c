package org.consort.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ConsortExtensionTest {

    @Nested
    class Ring extends Faults {
        Ring() {
            super("ring");
        }
    }

    @Nested
    class Quorum extends Faults {
        Quorum() {
            super("quorum");
        }
    }

    abstract static class Faults {

        @RegisterExtension
        final ConsortExtension consort;

        Faults(String protocol) {
            consort = ConsortExtension.withMembers(3)
                    .settings(settings -> settings.protocol(protocol).with("suspicion.timeout.ms", "1000"));
        }

        private CompletableFuture<Receipt> submit(String member) {
            return consort.group(member).submit(ByteBuffer.allocate(1));
        }

        @Test
        void members_join_in_the_order_of_their_names() {
            List<Member> members = consort.group("c").view().members();
            assertEquals(
                    List.of("a", "b", "c"), members.stream().map(Member::name).toList());
        }

        @Test
        void last_member_continues_after_two_kills_and_new_nodes_can_join_it() {
            Group a = consort.group("a");
            consort.kill("a");
            assertEquals(Group.State.LEFT, a.state());
            consort.awaitView("b", "c");
            consort.kill("b");
            consort.awaitView("c");
            long before = submit("c").join().index();

            consort.start("a");
            consort.start("d");

            consort.awaitView("a", "c", "d");
            assertTrue(submit("a").join().index() > before);
        }

        @Test
        void a_paused_member_is_excluded_and_rejoins_when_it_resumes() {
            MemberId before = consort.group("b").self();
            consort.pause("b");
            CompletableFuture<Receipt> waiting = submit("b");
            consort.awaitView("a", "c");
            assertFalse(waiting.isDone());

            consort.resume("b");

            consort.awaitView("a", "b", "c");
            assertNotEquals(before, consort.group("b").self());
            assertFalse(Outcome.of(waiting).join().isDone());
        }

        @Test
        void minority_is_blocked_until_the_partition_heals() {
            consort.cut("a");
            consort.awaitView("b", "c");
            consort.awaitState("a", Group.State.BLOCKED);
            submit("b").join();

            consort.heal();

            consort.awaitView("a", "b", "c");
            submit("a").join();
        }

        @Test
        void killing_a_paused_member_fails_its_pending_requests() {
            consort.pause("c");
            CompletableFuture<Receipt> waiting = submit("c");
            consort.kill("c");
            assertFalse(Outcome.of(waiting).join().isDone());
            consort.awaitView("a", "b");
        }

        @Test
        void a_member_that_stops_leaves_the_view() {
            consort.stop("a");
            consort.awaitView("b", "c");
            assertThrows(IllegalArgumentException.class, () -> consort.group("a"));
        }

        @Test
        void a_message_larger_than_a_link_queue_arrives() {
            consort.group("b").submit(ByteBuffer.allocate(24 << 20)).join();
        }
    }

    @Nested
    class BrokenLink {

        @RegisterExtension
        final ConsortExtension consort =
                ConsortExtension.withMembers(3).settings(settings -> settings.with("suspicion.timeout.ms", "1000"));

        @Test
        void broken_link_in_a_ring_excludes_the_member_at_one_end() {
            consort.cutLink("a", "c");
            consort.awaitView("a", "b");
        }
    }

    @Nested
    class Durable {

        @RegisterExtension
        final ConsortExtension consort = ConsortExtension.withMembers(3)
                .settings(settings -> settings.protocol("quorum").with("quorum.storage", "durable"));

        @Test
        void a_group_recovers_from_its_files_after_all_members_were_killed() {
            long before =
                    consort.group("a").submit(ByteBuffer.allocate(1)).join().index();
            List<String> all = List.of("a", "b", "c");
            all.forEach(consort::pause);
            all.forEach(consort::kill);

            all.forEach(consort::start);

            consort.awaitView("a", "b", "c");
            assertTrue(consort.group("a").readPoint().join().index() > before);
            assertEquals(1, consort.group("a").epoch());
        }
    }

    @Nested
    class SlowSnapshots {

        private final BlockingModel model = new BlockingModel();

        @RegisterExtension
        final ConsortExtension consort = ConsortExtension.withMembers(1)
                .models(model)
                .settings(settings -> settings.protocol("quorum")
                        .with("quorum.storage", "durable")
                        .with("storage.log.bytes", "4096"));

        /**
         * Regression test: a snapshot that completed after its node was killed used to lock the data directory again,
         * and that lock was never released.
         */
        @Test
        void a_node_restarts_although_its_previous_incarnation_was_still_writing_a_snapshot()
                throws InterruptedException {
            // The first entry is acknowledged only after the initial snapshot is on disk.
            consort.group("a").submit(ByteBuffer.allocate(1)).join();
            model.blocks = true;
            long before =
                    consort.group("a").submit(ByteBuffer.allocate(8192)).join().index();
            Thread writer = model.writer.orTimeout(30, TimeUnit.SECONDS).join();
            model.blocks = false;
            consort.kill("a");
            model.released.complete(null);
            writer.join(30_000);

            consort.start("a");

            consort.awaitView("a");
            assertTrue(consort.group("a").readPoint().join().index() > before);
        }
    }

    /** A stateless model whose snapshot writer can be blocked by the test. */
    private static final class BlockingModel implements ModelFactory, Model, StateMachine {

        final CompletableFuture<Thread> writer = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        volatile boolean blocks;

        @Override
        public String name() {
            return "blocking";
        }

        @Override
        public Class<?> type() {
            return BlockingModel.class;
        }

        @Override
        public Model create(Settings settings, Group group) {
            return this;
        }

        @Override
        public Object api() {
            return this;
        }

        @Override
        public StateMachine machine(StateMachineContext context) {
            return this;
        }

        @Override
        public ByteBuffer apply(Entry entry) {
            return NOTHING;
        }

        @Override
        public void viewChanged(View view) {}

        @Override
        public Snapshot snapshot() {
            boolean waits = blocks;
            return out -> {
                if (waits) {
                    writer.complete(Thread.currentThread());
                    released.join();
                }
            };
        }

        @Override
        public void restore(InputStream in) {}
    }

    @Nested
    class Shared {

        @RegisterExtension
        static final ConsortExtension CONSORT = ConsortExtension.withMembers(2);

        static Group first;

        @RepeatedTest(2)
        void extension_in_a_static_field_keeps_the_same_group_across_tests() {
            first = first == null ? CONSORT.group("a") : first;
            assertSame(first, CONSORT.group("a"));
            first.submit(ByteBuffer.allocate(1)).join();
        }
    }

    @Test
    void using_an_unregistered_extension_fails_with_a_hint_to_register_it() {
        IllegalStateException thrown = assertThrows(
                IllegalStateException.class,
                () -> ConsortExtension.withMembers(1).group("a"));
        assertTrue(thrown.getMessage().contains("@RegisterExtension"));
    }
}
