package org.consort.http;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.Receipt;
import org.consort.commands.GroupJson;
import org.consort.commands.Query;

/**
 * Identifies an event, as {@code EPOCH:INDEX} or {@code EPOCH:INDEX:LINE}.
 *
 * @param at its position in the log
 * @param line of its view. A group that is founded again uses the same receipts, but on another line
 */
record EventId(Receipt at, OptionalLong line) {

    private static final int HEX = 16;
    private static final Pattern WITH_LINE = Pattern.compile("([^:]*:[^:]*):([0-9a-f]{1,16})");

    /**
     * Parses the id that a client sends.
     *
     * @throws Problem if it is invalid
     */
    static EventId parse(String text) {
        Matcher parts = WITH_LINE.matcher(text);
        boolean hasLine = parts.matches();
        Receipt at = GroupJson.readReceipt(hasLine ? parts.group(1) : text)
                .orElseThrow(() ->
                        Query.wrong("after", "is '" + text + "', but must be EPOCH:INDEX:LINE, or 0:0 for all events"));
        return new EventId(
                at, hasLine ? OptionalLong.of(Long.parseUnsignedLong(parts.group(2), HEX)) : OptionalLong.empty());
    }

    /** @throws Problem if this id could stand for different events */
    EventId requireLine() {
        if (line.isEmpty() && !at.equals(Receipt.NONE)) {
            throw Query.wrong(
                    "after", "has no line: use " + at + ":LINE, with the line of the last 'begin' or 'view' event");
        }
        return this;
    }

    @Override
    public String toString() {
        return line.isPresent() ? at + ":" + Long.toHexString(line.getAsLong()) : at.toString();
    }
}
