package org.consort.config;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last version that this add-on has written to each configuration. Config Admin has no conditional update, and its
 * events have no values. So a write can replace an edit before the listener has read it, which this class detects.
 * Thread-safe.
 */
final class OwnWrites {

    /** @param changeCount the configuration's count after the write; the maximum while the write is in progress */
    private record Write(Map<String, Object> properties, long changeCount) {}

    private final Map<String, Write> last = new ConcurrentHashMap<>();

    void begins(String pid, Map<String, Object> properties) {
        last.put(pid, new Write(properties, Long.MAX_VALUE));
    }

    void ended(String pid, long changeCount) {
        last.computeIfPresent(pid, (same, write) -> new Write(write.properties(), changeCount));
    }

    /** Returns true if what was read after somebody else's update is this add-on's write instead. */
    boolean hasReplacedEdit(String pid, Map<String, Object> read, long changeCount) {
        Write write = last.get(pid);
        return write != null
                && changeCount <= write.changeCount()
                && read.keySet().stream()
                        .allMatch(key -> write.properties().containsKey(key) || LocalConfiguration.isAutomatic(key))
                && write.properties().entrySet().stream()
                        .allMatch(entry -> Objects.deepEquals(entry.getValue(), read.get(entry.getKey())));
    }
}
