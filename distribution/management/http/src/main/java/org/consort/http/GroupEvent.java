package org.consort.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.consort.Receipt;
import org.consort.commands.GroupJson;

/**
 * An event of a group, in the order of its log.
 *
 * @param at the event's position in the log; for a stack change, the position of the last entry before the change
 * @param type {@code view}, {@code message}, {@code stack}, {@code state} or {@code compacted}
 * @param bytes the memory that the event occupies in the event buffer
 * @param facts supplies the event's other fields. The readers evaluate it, so that the group's callback thread writes
 *     no JSON
 */
record GroupEvent(Receipt at, String type, int bytes, Supplier<Map<String, Object>> facts) {

    /** Returns true if this event is new to a reader that has seen all events up to the given receipt. */
    boolean isAfter(Receipt seen) {
        // An event of a later epoch is new at any index: after a forced change, a group may have fewer entries than
        // before.
        return at.epoch() > seen.epoch() || at.index() > seen.index();
    }

    Map<String, Object> content() {
        Map<String, Object> content = new LinkedHashMap<>();
        content.put("type", type);
        content.put("receipt", GroupJson.receipt(at));
        content.putAll(facts.get());
        return content;
    }
}
