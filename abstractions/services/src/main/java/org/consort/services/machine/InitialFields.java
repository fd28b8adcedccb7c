package org.consort.services.machine;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.services.release.FieldHashes;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The {@link FieldHashes} of an object at the time at which it was first registered. Immutable.
 *
 * @param hashes the hash of each field's value, by field name
 */
record InitialFields(Map<String, Long> hashes) {

    /**
     * The placeholder for an object whose fields are not compared, because the user has named its release or the
     * service never replays calls.
     */
    static final InitialFields NONE = new InitialFields(Map.of());

    /**
     * Caches the initial fields of each object. The fields must be read only once, because later they hold the state of
     * the service. All groups share the cache, because an object outlives its group if the node leaves and joins again.
     * The cache does not keep objects alive. Thread-safe.
     */
    static final class Cache {

        private final Map<WeakReference<Object>, Map<String, Long>> known = new ConcurrentHashMap<>();

        /**
         * Returns the initial fields of an object, and reads them if the object is new.
         *
         * @param progress stores the hashes for the next version of the bundle
         */
        InitialFields of(Object object, ObjectProgress progress) {
            known.keySet().removeIf(each -> each.get() == null);
            Optional<Map<String, Long>> earlier = known.entrySet().stream()
                    .filter(each -> each.getKey().refersTo(object))
                    .map(Map.Entry::getValue)
                    .findFirst();
            Map<String, Long> hashes =
                    progress.computedField("initialFields", () -> earlier.orElseGet(() -> FieldHashes.of(object)));
            if (earlier.isEmpty()) {
                known.put(new WeakReference<>(object), hashes);
            }
            return new InitialFields(hashes);
        }
    }

    /** The names of the fields that both objects have, with different values. */
    List<String> differingFrom(InitialFields other) {
        return hashes.keySet().stream()
                .filter(name -> other.hashes.containsKey(name))
                .filter(name -> !Objects.equals(hashes.get(name), other.hashes.get(name)))
                .sorted()
                .toList();
    }

    void writeTo(ByteWriter out) {
        out.putList(
                new TreeMap<>(hashes).entrySet(),
                (to, field) -> to.putText(field.getKey()).putLong(field.getValue()));
    }

    static InitialFields read(ByteReader in) {
        Map<String, Long> hashes = new TreeMap<>();
        in.getList(FieldHashes.MAX_FIELDS, from -> Map.entry(from.getText(Limits.NAME_BYTES), from.getLong()))
                .forEach(field -> hashes.put(field.getKey(), field.getValue()));
        return new InitialFields(hashes);
    }
}
