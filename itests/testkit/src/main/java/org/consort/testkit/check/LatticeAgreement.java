package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks lattice agreement (Faleiro et al. 2012). Of any two learned values, one must contain the other
 * (comparability). A learned value may contain only what was proposed before (validity). Values are maps from names to
 * numbers, and a greater number contains a smaller one. Record events in time order, from one thread.
 */
public final class LatticeAgreement {

    private static final Comparator<Map<String, Long>> SMALLER_FIRST =
            Comparator.<Map<String, Long>>comparingInt(Map::size).thenComparingLong(LatticeAgreement::sum);

    private final Map<String, Long> proposed = new TreeMap<>();
    private final Set<Map<String, Long>> learned = new LinkedHashSet<>();
    private Optional<String> validityViolation = Optional.empty();

    /** Records a proposal. */
    public void proposed(Map<String, Long> value) {
        value.forEach((name, number) -> proposed.merge(name, number, Math::max));
    }

    /** Records a value that a member has learned. */
    public void learned(String who, Map<String, Long> value) {
        if (validityViolation.isEmpty() && !contains(proposed, value)) {
            validityViolation = Optional.of(who + " learned " + value + ", but the proposals were only " + proposed);
        }
        learned.add(Map.copyOf(value));
    }

    /** Returns the number of distinct values that were learned. */
    public int size() {
        return learned.size();
    }

    /**
     * Returns true if {@code all} contains {@code part}: it has every name of {@code part}, with an equal or greater
     * number.
     */
    public static boolean contains(Map<String, Long> all, Map<String, Long> part) {
        return part.entrySet().stream()
                .allMatch(each -> all.getOrDefault(each.getKey(), Long.MIN_VALUE) >= each.getValue());
    }

    private static long sum(Map<String, Long> value) {
        Collection<Long> numbers = value.values();
        return numbers.stream().mapToLong(Long::longValue).sum();
    }

    /** Returns a description of the first violation, or empty if there is none. */
    public Optional<String> violation() {
        // A value that contains another value has more names, or the same names with greater numbers. After sorting in
        // that order, it is enough to compare neighbours.
        List<Map<String, Long>> chain = new ArrayList<>(learned);
        chain.sort(SMALLER_FIRST);
        for (int i = 1; i < chain.size(); i++) {
            if (!contains(chain.get(i), chain.get(i - 1))) {
                return Optional.of(chain.get(i - 1) + " and " + chain.get(i) + " were both learned");
            }
        }
        return validityViolation;
    }
}
