package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventBudgetTest {

    @Test
    void revision_larger_than_the_event_budget_waits_until_the_previous_large_revision_is_sent() {
        EventBudget budget = new EventBudget(1000);
        List<String> woken = new ArrayList<>();
        assertTrue(budget.beginSending(5000, () -> woken.add("first")));
        assertFalse(budget.beginSending(5000, () -> woken.add("second")));
        assertFalse(budget.beginSending(5000, () -> woken.add("third")));
        budget.wakeOne();
        assertEquals(List.of(), woken);

        budget.endSending(5000);
        assertEquals(List.of("second"), woken);
    }
}
