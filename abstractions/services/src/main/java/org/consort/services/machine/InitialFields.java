package org.consort.services.machine;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.consort.services.release.FieldHashes;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The {@link FieldHashes} of an object at the time at which it was first registered. Immutable.
 *
 * @param hashes by the name of the field
 */
record InitialFields(Map<String, Long> hashes) {

    /** For an object whose fields are not compared, because the user has named its release or it replays no calls. */
    static final InitialFields NONE = new InitialFields(Map.of());

    /** Reads the fields only once for each object, because later they hold the state of the service. */
    static InitialFields of(Object object, ObjectProgress progress) {
        return new InitialFields(progress.computedField("initialFields", () -> FieldHashes.of(object)));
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
