package org.consort.testkit.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.consort.Receipt;

/** What is decided at one place of the log is the same for every member that learns of it. One thread. */
public final class SettledValuesAgree {

    private final Map<String, Map<Receipt, Object>> settled = new HashMap<>();
    private Optional<String> violation = Optional.empty();
    private int size;

    /**
     * A member learns that something was decided.
     *
     * @param what about, in which group
     * @param receipt where
     */
    public void heard(String who, String what, Receipt receipt, Object value) {
        size++;
        Object other = settled.computeIfAbsent(what, w -> new HashMap<>()).putIfAbsent(receipt, value);
        if (other != null && !other.equals(value) && violation.isEmpty()) {
            violation = Optional.of(
                    who + " saw " + what + " settle on " + value + " at " + receipt + ", but others saw " + other);
        }
    }

    /** How often a member learned of a decision. */
    public int size() {
        return size;
    }

    /** Says what is wrong, or nothing if it holds. */
    public Optional<String> violation() {
        return violation;
    }
}
