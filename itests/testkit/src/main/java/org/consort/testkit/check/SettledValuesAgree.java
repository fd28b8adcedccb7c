package org.consort.testkit.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consort.Receipt;

/** Checks that all members learn the same decision for the same log position. Not thread-safe. */
public final class SettledValuesAgree {

    private final Map<String, Map<Receipt, Object>> settled = new HashMap<>();
    private Optional<String> violation = Optional.empty();
    private int size;

    /**
     * Records that a member learned of a decision.
     *
     * @param what the subject of the decision, including its group
     * @param receipt the log position of the decision
     */
    public void observed(String who, String what, Receipt receipt, Object value) {
        size++;
        Object other = settled.computeIfAbsent(what, w -> new HashMap<>()).putIfAbsent(receipt, value);
        if (other != null && !other.equals(value) && violation.isEmpty()) {
            violation = Optional.of(
                    who + " saw " + what + " settle on " + value + " at " + receipt + ", but others saw " + other);
        }
    }

    /** Returns the number of times that a member was recorded as learning a decision. */
    public int size() {
        return size;
    }

    /** Returns a description of the first violation, or empty if there is none. */
    public Optional<String> violation() {
        return violation;
    }
}
