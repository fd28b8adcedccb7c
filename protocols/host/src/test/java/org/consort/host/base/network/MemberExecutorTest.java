package org.consort.host.base.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.GroupThread;
import org.junit.jupiter.api.Test;

/**
 * Tests that tasks keep their order while the member moves to another thread. Each test controls which thread runs
 * when.
 */
class MemberExecutorTest {

    private final List<String> done = new ArrayList<>();
    private final ManualChannel first = new ManualChannel();
    private final ManualChannel second = new ManualChannel();
    private final UpdatableChannel channel = new UpdatableChannel(
            new ChannelRequest("orders", new MemberId("a", 1), 1024, 1000), new ChannelHandler() {}, closed -> {});

    private Runnable task(String name) {
        return () -> done.add(name + (first.isCurrent() ? "@first" : "@second"));
    }

    private void openOn(ManualChannel below) {
        below.execute(() -> channel.opened(below));
        below.runAll();
    }

    @Test
    void tasks_wait_while_the_transport_bundle_is_replaced_and_keep_their_order() {
        openOn(first);
        MemberExecutor executor = new MemberExecutor(channel, Runnable::run);
        executor.execute(task("1"));
        executor.execute(channel::freeze);
        executor.execute(task("2"));
        first.runAll();
        executor.execute(task("3"));
        first.runAll();
        assertEquals(List.of("1@first"), done);
        openOn(second);
        assertEquals(List.of("1@first", "2@second", "3@second"), done);
    }

    @Test
    void queued_tasks_run_on_the_new_thread_if_the_old_thread_never_runs_them() {
        openOn(first);
        MemberExecutor executor = new MemberExecutor(channel, Runnable::run);
        executor.execute(task("1"));
        channel.freeze();
        openOn(second);
        assertEquals(List.of("1@second"), done);
    }

    @Test
    void stale_wakeup_on_the_old_thread_runs_no_task_on_that_thread() {
        openOn(first);
        MemberExecutor executor = new MemberExecutor(channel, Runnable::run);
        executor.wake();
        channel.freeze();
        openOn(second);
        executor.execute(task("1"));
        first.runAll();
        second.runAll();
        assertEquals(List.of("1@second"), done);
    }

    @Test
    void move_to_a_transport_that_is_not_open_yet_runs_the_queued_tasks_before_the_arrival_task() {
        MemberExecutor executor = new MemberExecutor(first, Runnable::run);
        executor.execute(task("1"));
        executor.moveTo(channel, task("arrival"));
        executor.execute(task("2"));
        first.runAll();
        assertEquals(List.of(), done);
        openOn(second);
        assertEquals(List.of("1@second", "2@second", "arrival@second"), done);
    }

    @Test
    void move_to_the_thread_of_a_closed_transport_throws_and_tasks_keep_running_on_the_old_thread() {
        MemberExecutor executor = new MemberExecutor(first, Runnable::run);
        second.rejects = true;
        assertThrows(RejectedExecutionException.class, () -> executor.moveTo(second, task("arrival")));
        executor.execute(task("1"));
        first.runAll();
        assertEquals(List.of("1@first"), done);
    }

    @Test
    void request_to_freeze_a_channel_that_is_not_open_yet_completes_when_the_channel_opens() {
        CompletableFuture<Void> frozen = channel.freezeSoon();
        assertFalse(frozen.isDone());
        openOn(first);
        assertTrue(frozen.isDone());
        assertTrue(channel.isAway());
    }

    @Test
    void direct_call_after_a_move_to_a_new_thread_does_not_overtake_a_call_queued_from_the_old_thread() {
        MemberExecutor executor = new MemberExecutor(first, Runnable::run);
        CrossThreadChannel far =
                new CrossThreadChannel(second, new CrossThreadHandler(new ChannelHandler() {}, executor), false);
        executor.execute(() -> far.greet("handed over"));
        executor.moveTo(second, () -> {
            far.enterThread();
            far.greet("direct");
        });
        second.runAll();
        assertEquals(List.of("handed over", "direct"), done);
    }

    /** A channel whose thread runs its tasks only when the test calls {@code runAll}. */
    private final class ManualChannel implements Channel, GroupThread {
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private boolean running;
        boolean rejects;

        void runAll() {
            running = true;
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
            running = false;
        }

        @Override
        public void execute(Runnable task) {
            if (rejects) {
                throw new RejectedExecutionException("closed");
            }
            tasks.add(task);
        }

        @Override
        public boolean isCurrent() {
            return running;
        }

        @Override
        public long nowNanos() {
            return 0;
        }

        @Override
        public void wakeAt(long nanos) {}

        @Override
        public GroupThread thread() {
            return this;
        }

        @Override
        public void greet(String address) {
            done.add(address);
        }

        @Override
        public void connect(MemberId peer, String address) {}

        @Override
        public void disconnect(MemberId peer) {}

        @Override
        public void cut(MemberId peer, String why) {}

        @Override
        public Offer offer(MemberId to, Frame frame) {
            return Offer.UNREACHABLE;
        }

        @Override
        public boolean isWritable(MemberId to) {
            return false;
        }

        @Override
        public void close() {}

        @Override
        public CompletableFuture<Void> releaseSlabs() {
            return new CompletableFuture<>();
        }
    }
}
