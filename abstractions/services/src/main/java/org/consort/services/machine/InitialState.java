package org.consort.services.machine;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.consort.internal.ObjectNotes;
import org.consort.service.Replicated;
import org.consort.services.release.CollectionField;
import org.consort.services.release.FieldHashes;

/**
 * Returns a single object to the state that it had before its first load, and checks that nothing else is left. An
 * entry that {@code load} has kept is usually saved again, so it shows as further bytes, or as a grown collection if
 * the saved size is fixed. An index that is not saved shows as a collection that {@code load} fills, but does not
 * empty. Confined to the object's executor.
 */
final class InitialState {

    /** A larger state is compressed. A smaller one is not, because a hot standby loads it for each batch of calls. */
    private static final int UNCOMPRESSED_BYTES = 1 << 20;

    /** Equal states may differ in size by this fraction, for example if a hash table is compressed in another order. */
    private static final int SLACK_DIVISOR = 4;

    /** A compressed or formatted time stamp varies by up to this much, and no field shows that. */
    private static final int NOISE_BYTES = 16;

    /** The notes outlast this bundle, so they have only the JDK's types. */
    private static final String CHUNKS = "initial chunks";

    private static final String SIZES = "initial sizes";
    private static final String ALL_SIZES = "initial sizes with transient fields";
    private static final String HASH = "initial hash";

    private final Object object;
    private Optional<ByteTally> tally = Optional.empty();
    private Optional<List<CollectionField>> collections = Optional.empty();

    /** The names of the collections to which a load has added entries. Unlike a cache, they belong to the state. */
    private final Set<String> filled = new HashSet<>();

    InitialState(Object object) {
        this.object = object;
    }

    /** Takes the object's current state as the initial one, unless that is known. */
    void remember() {
        Map<String, Object> notes = ObjectNotes.of(object);
        notes.computeIfAbsent(SIZES, key -> savedSizes());
        notes.computeIfAbsent(ALL_SIZES, key -> allSizes());
        notes.computeIfAbsent(HASH, key -> FieldHashes.ofWhole(object));
        notes.computeIfAbsent(CHUNKS, key -> save());
    }

    private Map<String, Integer> savedSizes() {
        return CollectionField.sizes(CollectionField.allOf(object), object);
    }

    private Map<String, Integer> allSizes() {
        if (collections.isEmpty()) {
            collections = Optional.of(CollectionField.withTransient(object));
        }
        return CollectionField.sizes(collections.get(), object);
    }

    /**
     * Loads a state into the object, which is fresh or {@linkplain #restore restored}.
     *
     * @return why the object has more than that state, if it has
     */
    Optional<String> load(InputStream state) throws IOException {
        remember();
        Map<String, Integer> before = allSizes();
        ((Replicated) object).load(state);
        filled.addAll(CollectionField.grown(before, allSizes()));
        return keptIn(before);
    }

    /** Describes a collection that a load has filled, and that exceeds its initial size in the given sizes. */
    private Optional<String> keptIn(Map<String, Integer> sizes) {
        Map<?, ?> initial = (Map<?, ?>) ObjectNotes.of(object).getOrDefault(ALL_SIZES, Map.of());
        return CollectionField.grown(initial, sizes).stream()
                .filter(filled::contains)
                .findFirst()
                .map(field -> "its load method keeps a part of the earlier state in the field '" + field + "'");
    }

    private List<Map.Entry<Integer, byte[]>> save() {
        try {
            CheckpointOutput out = new CheckpointOutput(Long.MAX_VALUE, true);
            ((Replicated) object).save(out);
            return out.finish().takeChunks(out.sizeBytes() > UNCOMPRESSED_BYTES).stream()
                    .map(chunk -> Map.entry(chunk.length(), chunk.stored()))
                    .toList();
        } catch (IOException | RuntimeException e) {
            // The first load needs no check, and the object's next checkpoint reports that it can't save.
            return List.of();
        }
    }

    /**
     * Loads the initial state, if it was remembered.
     *
     * @return why the object may have more than that state, if it may
     */
    @SuppressWarnings("unchecked") // Only this class writes the notes.
    Optional<String> restore() throws IOException {
        Map<String, Object> notes = ObjectNotes.of(object);
        if (!(notes.get(CHUNKS) instanceof List<?> chunks)) {
            return Optional.empty();
        } else if (chunks.isEmpty()) {
            return Optional.of("its load method can't be checked, because save has failed for its initial state");
        }
        Checkpoint initial = Checkpoint.of(
                0,
                0,
                0,
                ((List<Map.Entry<Integer, byte[]>>) chunks)
                        .stream()
                                .map(chunk -> new Chunk(chunk.getKey(), chunk.getValue()))
                                .toList());
        if (tally.isEmpty()) {
            tally = Optional.of(ByteTally.of(initial));
        }
        ((Replicated) object).load(initial.open());
        ByteTally after = ByteTally.of((Replicated) object);
        return after.equals(tally.get()) || isExplained(after.sizeBytes() - initial.sizeBytes(), notes)
                ? keptIn(allSizes())
                : Optional.of("it seems that its load method keeps a part of the earlier state: after it has loaded its"
                        + " initial " + initial.sizeBytes() + " bytes, it saves " + after.sizeBytes() + " other bytes");
    }

    /** Returns true if the object saves other bytes for its initial state, although it has kept no entry. */
    private boolean isExplained(long moreBytes, Map<String, Object> notes) {
        if (moreBytes > tally.orElseThrow().sizeBytes() / SLACK_DIVISOR) {
            return false;
        } else if (moreBytes <= NOISE_BYTES) {
            return notes.get(SIZES) instanceof Map<?, ?> sizes
                    && CollectionField.grown(sizes, savedSizes()).isEmpty();
        }
        return notes.get(HASH) instanceof OptionalLong hash
                && hash.isPresent()
                && hash.equals(FieldHashes.ofWhole(object));
    }
}
