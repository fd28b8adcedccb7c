package org.consort.services.machine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.consort.services.release.CollectionField;

/**
 * The entries that an object's constructor has added. Even a fresh object has them, so {@code load} must remove them.
 * This class tells when it matters whether it does. Confined to the object's executor.
 */
final class InitialEntries {

    /** How many entries are looked up before each save. The others are only counted. */
    private static final int SAMPLE = 512;

    private record Filled(CollectionField field, int size, List<?> sample) {

        boolean hasLostEntry(Collection<?> now) {
            return now.size() < size || !now.containsAll(sample);
        }

        /** A list would also get each saved entry of the constructor a second time. */
        boolean wouldDifferIfKept(Collection<?> now) {
            return (!(now instanceof Set) && now.size() > size) || hasLostEntry(now);
        }

        boolean matches(Object object, BiPredicate<Filled, Collection<?>> test) {
            return field.entriesIn(object)
                    .flatMap(now -> CollectionField.unlessShared(() -> test.test(this, now)))
                    .orElse(false);
        }
    }

    private final List<Filled> unproven = new ArrayList<>();

    /** Watches nothing, for an object without state. */
    InitialEntries() {}

    InitialEntries(Object fresh) {
        List<CollectionField> fields = CollectionField.allOf(fresh).stream()
                .filter(field -> field.sizeIn(fresh) > 0)
                .toList();
        int sample = 1 + SAMPLE / Math.max(1, fields.size());
        for (CollectionField field : fields) {
            field.entriesIn(fresh)
                    .flatMap(entries -> CollectionField.unlessShared(() -> new Filled(
                            field,
                            entries.size(),
                            entries.stream().limit(sample).toList())))
                    .ifPresent(unproven::add);
        }
    }

    /** Returns true if there is no entry that {@code load} might keep. */
    boolean isEmpty() {
        return unproven.isEmpty();
    }

    /** Returns the fields that a {@code load} of the object's current state would get wrong if it kept the entries. */
    List<CollectionField> atRisk(Object object) {
        return unproven.stream()
                .filter(filled -> filled.matches(object, Filled::wouldDifferIfKept))
                .map(Filled::field)
                .toList();
    }

    /** Stops watching the fields from which the object's {@code load} has just removed an entry. */
    void loaded(Object object) {
        unproven.removeIf(filled -> filled.matches(object, Filled::hasLostEntry));
    }

    /** Stops watching the given fields, also in the other elements of their containers. */
    void proven(List<CollectionField> fields) {
        List<String> names = fields.stream().map(CollectionField::name).toList();
        unproven.removeIf(filled -> names.contains(filled.field().name()));
    }
}
