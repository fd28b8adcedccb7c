package org.consort.objects;

import java.util.Optional;
import org.consort.Provisional;
import org.consort.database.RowEvent;

/**
 * A change to one entry of a {@link DistributedMap}. Each call of a method decodes a new copy, and throws if the codec
 * can't. So a value that can't be decoded does not hide the other parts of the change. Immutable.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
@Provisional
public final class MapChange<K, V> {

    private final RowEvent event;
    private final MapEncoding<K, V> encoding;

    /** What has happened to the entry. */
    public enum Kind {
        /** The key was absent, and has a value now. */
        ADDED,
        /** The entry was written again, possibly with the same value. */
        UPDATED,
        /** A caller has removed the entry. */
        REMOVED,
        /** The group has removed the entry: its time to live or its member has ended, or it was evicted. */
        EXPIRED
    }

    /**
     * Receives the changes of a map from all members, one at a time and in the order of the log.
     *
     * @param <K> the type of the keys
     * @param <V> the type of the values
     */
    @FunctionalInterface
    public interface Listener<K, V> {

        /** Called for each change. */
        void changed(MapChange<K, V> change);

        /** Called when changes may have been missed; see {@link DistributedMap.Listener#missed}. */
        default void missed() {}
    }

    MapChange(RowEvent event, MapEncoding<K, V> encoding) {
        this.event = event;
        this.encoding = encoding;
    }

    /** Returns what has happened to the entry. */
    public Kind kind() {
        return switch (event.kind()) {
            case PUT -> event.previous().isEmpty() ? Kind.ADDED : Kind.UPDATED;
            case DELETED -> Kind.REMOVED;
            case EXPIRED -> Kind.EXPIRED;
        };
    }

    /** Returns the entry's key. */
    public K key() {
        return encoding.key(event.key());
    }

    /** Returns the new value, or empty if the entry was removed or has expired. */
    public Optional<V> value() {
        return event.row().map(encoding::value);
    }

    /** Returns the value before the change, or empty if the entry was added. */
    public Optional<V> previous() {
        return event.previous().map(encoding::value);
    }

    @Override
    public String toString() {
        return kind() + " " + event.key();
    }
}
