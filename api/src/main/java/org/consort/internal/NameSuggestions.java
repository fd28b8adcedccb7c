package org.consort.internal;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Suggests known names that are similar to a mistyped name. Stateless and thread-safe. */
public final class NameSuggestions {

    private static final int MOST = 3;

    private NameSuggestions() {}

    /**
     * Returns up to three known names, the most similar first. This method scans all known names, so a state machine
     * must not call it.
     */
    public static List<String> to(String name, Collection<String> known) {
        record Candidate(String name, int distance) {}
        return known.stream()
                .map(each -> new Candidate(each, distance(name, each)))
                .sorted(Comparator.comparingInt(Candidate::distance).thenComparing(Candidate::name))
                .limit(MOST)
                .map(Candidate::name)
                .toList();
    }

    /** The number of characters to insert, delete or replace to turn one name into the other (Levenshtein 1966). */
    public static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int substitute = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(substitute, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}
