package org.consort.config;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.Hashtable;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.cm.Configuration;

/**
 * Writes the group's versions to Config Admin without losing somebody else's update. Config Admin has no conditional
 * update, and its events have no values, so a write can replace an update before the listener has read it. Each write
 * therefore keeps what it replaces. One thread at a time may write. The other methods are thread-safe.
 */
final class OwnWrites {

    /**
     * @param changeCount the configuration's count after the write
     * @param replaced the latest update by somebody else, if it is known
     */
    private record Write(
            Object monitor, Map<String, Object> properties, long changeCount, Optional<Map<String, Object>> replaced) {

        boolean isIn(Map<String, Object> held, long heldCount) {
            return heldCount <= changeCount
                    && held.keySet().stream()
                            .allMatch(key -> properties.containsKey(key) || LocalConfiguration.isAutomatic(key))
                    && properties.entrySet().stream()
                            .allMatch(entry -> Objects.deepEquals(entry.getValue(), held.get(entry.getKey())));
        }
    }

    private final Map<String, Write> last = new ConcurrentHashMap<>();

    void write(Configuration configuration, Map<String, Object> properties) throws IOException {
        String pid = configuration.getPid();
        Optional<Object> felix = monitorOf(configuration);
        Object monitor = felix.orElseGet(Object::new);
        synchronized (monitor) {
            Optional<Map<String, Object>> replaced = felix.flatMap(any -> lastUpdate(configuration));
            long delivered = Optional.ofNullable(last.get(pid))
                    .filter(previous -> previous.monitor() == monitor)
                    .map(Write::changeCount)
                    .orElse(Long.MIN_VALUE);
            if (configuration.updateIfDifferent(new Hashtable<>(properties))) {
                // A slow client's update sets Felix's count back, and a service gets no count that it has had.
                while (configuration.getChangeCount() <= delivered) {
                    configuration.update(new Hashtable<>(properties));
                }
            }
            last.put(pid, new Write(monitor, properties, configuration.getChangeCount(), replaced));
        }
    }

    /** Returns the properties that somebody else has last given the configuration, if they are known. */
    Optional<Map<String, Object>> lastUpdate(Configuration configuration) {
        synchronized (monitorOf(configuration).orElseGet(Object::new)) {
            Write write = last.get(configuration.getPid());
            return propertiesOf(configuration)
                    .flatMap(held -> write != null && write.isIn(held, configuration.getChangeCount())
                            ? write.replaced()
                            : Optional.of(held));
        }
    }

    /**
     * Returns the object on whose monitor Felix's Config Admin assigns the properties. While a thread holds it, no
     * other update takes effect. Empty for another Config Admin.
     */
    private static Optional<Object> monitorOf(Configuration configuration) {
        try {
            Field delegatee = configuration.getClass().getDeclaredField("delegatee");
            return delegatee.trySetAccessible() ? Optional.of(delegatee.get(configuration)) : Optional.empty();
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }

    private static Optional<Map<String, Object>> propertiesOf(Configuration configuration) {
        return Optional.ofNullable(configuration.getProperties()).map(dictionary -> {
            Map<String, Object> map = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            Collections.list(dictionary.keys()).forEach(key -> map.put(key, dictionary.get(key)));
            return map;
        });
    }
}
