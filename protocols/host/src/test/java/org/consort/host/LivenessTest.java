package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Group.Condition;
import org.consort.Group.Condition.Kind;
import org.consort.Group.State;
import org.junit.jupiter.api.Test;

class LivenessTest {

    private final Member member = new Member();
    private final Liveness liveness = new Liveness("test", member, () -> member.wasHeapFull);

    private static final class Member implements Liveness.Subject {
        boolean wasHeapFull;
        boolean isSilent;
        boolean shouldRead = true;
        boolean losesReads;
        boolean isOldestInMemory;
        int calls;

        @Override
        public boolean isSilent() {
            return isSilent;
        }

        @Override
        public boolean shouldRead() {
            return shouldRead;
        }

        @Override
        public boolean isOldestInMemory() {
            return isOldestInMemory;
        }

        @Override
        public void resumeTasks() {
            calls++;
        }

        @Override
        public CompletableFuture<?> read() {
            calls++;
            return losesReads ? new CompletableFuture<>() : CompletableFuture.completedFuture("read");
        }
    }

    private Optional<Kind> after(int checks) {
        for (int i = 0; i < checks; i++) {
            liveness.check();
        }
        return liveness.condition(State.ACTIVE, false, false).map(Condition::kind);
    }

    @Test
    void member_does_no_extra_work_until_the_heap_has_been_full() {
        assertEquals(Optional.empty(), after(100));
        assertEquals(0, member.calls);
    }

    @Test
    void silent_thread_needs_a_restart_unless_that_could_lose_the_last_copy() {
        member.isSilent = true;
        assertEquals(Optional.empty(), after(Liveness.STUCK_CHECKS - 1));
        assertEquals(Optional.of(Kind.RESTART_NEEDED), after(1));
        assertEquals(
                Optional.of(Kind.MEMBER_STUCK),
                liveness.condition(State.ACTIVE, false, true).map(Condition::kind));

        member.isSilent = false;
        assertEquals(Optional.empty(), after(1));
    }

    @Test
    void oldest_member_keeps_its_copy_while_its_thread_may_still_return() {
        member.isSilent = true;
        member.isOldestInMemory = true;
        assertEquals(Optional.of(Kind.MEMBER_STUCK), after(Liveness.STUCK_CHECKS));

        member.wasHeapFull = true;
        assertEquals(Optional.of(Kind.RESTART_NEEDED), after(1));
    }

    @Test
    void member_that_has_worked_for_a_minute_after_a_full_heap_has_nothing_more_to_prove() {
        member.wasHeapFull = true;
        after(1);
        member.wasHeapFull = false;
        after(60);

        member.losesReads = true;
        assertEquals(Optional.empty(), after(100));
    }

    @Test
    void oldest_member_keeps_its_copy_while_only_its_reads_fail() {
        member.wasHeapFull = true;
        member.losesReads = true;
        member.isOldestInMemory = true;
        assertEquals(Optional.of(Kind.MEMBER_STUCK), after(100));
    }

    @Test
    void after_a_full_heap_a_member_must_complete_reads_unless_it_is_exempt() {
        member.wasHeapFull = true;
        assertEquals(Optional.empty(), after(100));
        member.losesReads = true;
        assertEquals(Optional.of(Kind.RESTART_NEEDED), after(Liveness.STUCK_CHECKS + 1));
        member.losesReads = false;
        assertEquals(Optional.empty(), after(2));
        member.losesReads = true;
        member.shouldRead = false;
        assertEquals(Optional.empty(), after(100));
    }

    @Test
    void member_that_has_left_unasked_needs_a_restart_once_its_state_is_rescued() {
        assertEquals(Optional.empty(), liveness.condition(State.LEFT, true, false));
        assertEquals(Optional.empty(), liveness.condition(State.LEFT, false, true));
        assertEquals(
                Optional.of(Kind.RESTART_NEEDED),
                liveness.condition(State.LEFT, false, false).map(Condition::kind));
    }
}
