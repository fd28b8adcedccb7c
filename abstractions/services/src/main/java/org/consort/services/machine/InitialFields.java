package org.consort.services.machine;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.consort.internal.ObjectNotes;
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
     * Returns the initial fields of an object. They are read only once, because later they hold the service's state.
     */
    @SuppressWarnings("unchecked") // Only this method writes the note.
    static InitialFields of(Object object) {
        return new InitialFields((Map<String, Long>)
                ObjectNotes.of(object).computeIfAbsent("initial fields", key -> FieldHashes.of(object, path -> true)));
    }

    /** The names of the fields that both objects have, with different values. */
    List<String> differingFrom(InitialFields other) {
        return hashes.keySet().stream()
                .filter(name -> other.hashes.containsKey(name))
                .filter(name -> !Objects.equals(hashes.get(name), other.hashes.get(name)))
                .sorted()
                .toList();
    }

    /**
     * Returns those of the given fields that still have their initial values in the object, and so are not its state.
     */
    List<String> unchanged(List<String> names, Object object) {
        Map<String, Long> now = names.isEmpty() ? Map.of() : FieldHashes.of(object, names::contains);
        return names.stream()
                .filter(name -> Objects.equals(now.get(name), hashes.get(name)))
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
