package org.consort.config;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.osgi.service.cm.Configuration;

/**
 * Writes to Config Admin without replacing an update that the add-on has not read yet. Config Admin has no conditional
 * update, and its events have no values, so such an update would be lost. One thread at a time may write. Any thread
 * may read.
 */
final class OwnWrites {

    private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The count that this add-on's last write has given a configuration, which its monitor identifies. */
    private record Count(Object monitor, long changeCount) {}

    /** The properties that this add-on has last read or written. Guarded by itself. */
    private final Map<String, Map<String, Object>> known = new HashMap<>();

    private final Map<String, Count> counts = new HashMap<>();

    /** Passes the properties to the reader, before any write can replace them. Returns false if there are none. */
    boolean read(Configuration configuration, Consumer<Map<String, Object>> reader) {
        synchronized (known) {
            Optional<Map<String, Object>> held = propertiesOf(configuration);
            held.ifPresent(properties -> {
                known.put(configuration.getPid(), properties);
                reader.accept(properties);
            });
            return held.isPresent();
        }
    }

    /**
     * Updates a configuration, or deletes it if there are no properties.
     *
     * @param isCurrent returns false if an update has been read since the properties were chosen. Nothing is written
     *     then
     */
    void write(Configuration configuration, Optional<Map<String, Object>> properties, BooleanSupplier isCurrent)
            throws IOException {
        Object monitor = monitorOf(configuration);
        long start = System.nanoTime();
        synchronized (monitor) {
            while (isUnread(configuration)) {
                if (System.nanoTime() - start > READ_NANOS) {
                    throw new IOException("Config Admin has not reported its last update yet");
                }
                try {
                    monitor.wait(1);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("the add-on stops");
                }
            }
            if (!isCurrent.getAsBoolean()) {
                return;
            } else if (properties.isEmpty()) {
                configuration.delete();
            } else if (configuration.updateIfDifferent(new Hashtable<>(properties.get()))) {
                Count last = counts.get(configuration.getPid());
                // A slow client's update sets Felix's count back, and a service gets no count that it has had.
                while (last != null
                        && last.monitor() == monitor
                        && configuration.getChangeCount() <= last.changeCount()) {
                    configuration.update(new Hashtable<>(properties.get()));
                }
                counts.put(configuration.getPid(), new Count(monitor, configuration.getChangeCount()));
                read(configuration, own -> {});
            }
        }
    }

    private boolean isUnread(Configuration configuration) {
        synchronized (known) {
            Map<String, Object> last = known.getOrDefault(configuration.getPid(), Map.of());
            return propertiesOf(configuration)
                    .filter(held -> held.size() != last.size()
                            || held.keySet().stream()
                                    .anyMatch(key -> !Objects.deepEquals(held.get(key), last.get(key))))
                    .isPresent();
        }
    }

    /**
     * Returns the object on whose monitor Felix's Config Admin assigns the properties. While a thread holds it, no
     * other update takes effect. Another Config Admin can't be held up.
     */
    private static Object monitorOf(Configuration configuration) {
        try {
            Field delegatee = configuration.getClass().getDeclaredField("delegatee");
            return delegatee.trySetAccessible() ? delegatee.get(configuration) : new Object();
        } catch (ReflectiveOperationException e) {
            return new Object();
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
