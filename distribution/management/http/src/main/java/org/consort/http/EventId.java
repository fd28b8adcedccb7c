package org.consort.http;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.Receipt;
import org.consort.commands.GroupJson;
import org.consort.commands.Query;

/**
 * Identifies an event, as {@code EPOCH:INDEX} or {@code EPOCH:INDEX:TIMELINE}.
 *
 * @param at the event's position in the log
 * @param timeline the timeline of the event's view. A group that is bootstrapped again reuses the same receipts, but on
 *     another timeline
 */
record EventId(Receipt at, OptionalLong timeline) {

    private static final int HEX = 16;
    private static final Pattern WITH_TIMELINE = Pattern.compile("([^:]*:[^:]*):([0-9a-f]{1,16})");

    /**
     * Parses the id that a client sends.
     *
     * @throws Problem if it is invalid
     */
    static EventId parse(String text) {
        Matcher parts = WITH_TIMELINE.matcher(text);
        boolean hasTimeline = parts.matches();
        Receipt at = GroupJson.readReceipt(hasTimeline ? parts.group(1) : text)
                .orElseThrow(() -> Query.wrong(
                        "after", "is '" + text + "', but must be EPOCH:INDEX:TIMELINE, or 0:0 for all events"));
        return new EventId(
                at, hasTimeline ? OptionalLong.of(Long.parseUnsignedLong(parts.group(2), HEX)) : OptionalLong.empty());
    }

    /**
     * Returns this ID if it is unambiguous.
     *
     * @throws Problem if this ID has no timeline and could therefore identify different events
     */
    EventId requireTimeline() {
        if (timeline.isEmpty() && !at.equals(Receipt.NONE)) {
            throw Query.wrong(
                    "after",
                    "has no timeline: use " + at + ":TIMELINE, with the timeline of the last 'begin' or 'view' event");
        }
        return this;
    }

    @Override
    public String toString() {
        return timeline.isPresent() ? at + ":" + Long.toHexString(timeline.getAsLong()) : at.toString();
    }
}
