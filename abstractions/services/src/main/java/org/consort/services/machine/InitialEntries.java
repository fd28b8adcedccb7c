package org.consort.services.machine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Set;
import org.consort.services.release.CollectionField;

/**
 * The entries that an object's constructor has added. Even a fresh object has them, so {@code load} must remove them.
 * This class tells when it matters whether it does. Confined to the object's executor.
 */
final class InitialEntries {

    /** How many entries of a field are looked up before each save. The others are only counted. */
    private static final int SAMPLE = 256;

    private record Filled(CollectionField field, int size, List<?> sample) {

        boolean hasLostEntry(Object object) {
            Collection<?> now = field.entriesIn(object);
            return now.size() < size || !now.containsAll(sample);
        }

        /** A list would also get each saved entry of the constructor a second time. */
        boolean wouldDifferIfKept(Object object) {
            Collection<?> now = field.entriesIn(object);
            return (!(now instanceof Set) && now.size() > size) || hasLostEntry(object);
        }
    }

    private final List<Filled> unproven = new ArrayList<>();

    InitialEntries(Object fresh, List<CollectionField> fields) {
        for (CollectionField field : fields) {
            Collection<?> entries = field.entriesIn(fresh);
            try {
                if (!entries.isEmpty()) {
                    unproven.add(new Filled(
                            field,
                            entries.size(),
                            entries.stream().limit(SAMPLE).toList()));
                }
            } catch (ConcurrentModificationException e) {
                // Another thread changes this collection, so it is not the service's state.
            }
        }
    }

    /** Returns true if there is no entry that {@code load} might keep. */
    boolean isEmpty() {
        return unproven.isEmpty();
    }

    /** Returns the fields that a {@code load} of the object's current state would get wrong if it kept the entries. */
    List<CollectionField> atRisk(Object object) {
        return unproven.stream()
                .filter(filled -> filled.wouldDifferIfKept(object))
                .map(Filled::field)
                .toList();
    }

    /** Stops watching the fields from which the object's {@code load} has just removed an entry. */
    void loaded(Object object) {
        unproven.removeIf(filled -> filled.hasLostEntry(object));
    }

    /** Stops watching the given fields. */
    void proven(List<CollectionField> fields) {
        unproven.removeIf(filled -> fields.contains(filled.field()));
    }
}
