package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.consort.NotExecutedException;
import org.consort.models.DeclinedException;
import org.consort.spi.model.MemoryBudget;
import org.junit.jupiter.api.Test;

class AgreementMemoryTest {

    private long reportedBytes;

    private final AgreementMemory memory = new AgreementMemory(new MemoryBudget() {
        @Override
        public long heapBytes() {
            return 64 * 100;
        }

        @Override
        public void reportState(long bytes) {
            reportedBytes = bytes;
        }
    });
    private final AgreementMemory.Account first = memory.new Account();
    private final AgreementMemory.Account second = memory.new Account();

    @Test
    void full_budget_refuses_only_growth_until_an_agreement_is_dropped() {
        first.update(2400, 2400);
        assertEquals(2400, reportedBytes);

        assertThrows(DeclinedException.class, () -> second.reserve(1));
        first.reserve(2400);
        first.close();
        first.update(2400, 2400);
        assertEquals(0, reportedBytes);
        second.reserve(2400);
    }

    @Test
    void member_takes_only_its_part_of_the_free_memory_until_the_others_know_of_it() {
        memory.members(3);
        first.reserve(800);

        assertThrows(NotExecutedException.class, () -> second.reserve(800));
        first.update(800, 800);
        second.reserve(800);
    }
}
