package org.consort.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.consort.Receipt;
import org.consort.commands.GroupJson;

/**
 * An event of a group, in the order of its log.
 *
 * @param at its position in the log; for a change of the stack, the last entry before it
 * @param type {@code view}, {@code message}, {@code stack}, {@code state} or {@code compacted}
 * @param bytes of memory that it takes in the event buffer
 * @param facts its other fields; evaluated by the readers, so that the group's callback thread writes no JSON
 */
record GroupEvent(Receipt at, String type, int bytes, Supplier<Map<String, Object>> facts) {

    /** Whether it is new to a reader that has seen all events up to this receipt. */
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
