package org.consort.benchmarks.features;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.consort.benchmarks.Options;
import org.consort.spi.Settings;

/**
 * One run of the feature table, as specified on the command line.
 *
 * @param patterns select the rows; all rows if there is none
 * @param showsGrowth whether each row is repeated at {@link Input#GROWTH} times its size
 * @param onlyLists whether the names of the rows are printed instead of measurements
 */
record FeaturePlan(
        List<Pattern> patterns,
        Sizes sizes,
        Stack stack,
        Timing timing,
        List<String> jvmFlags,
        boolean showsGrowth,
        boolean onlyLists) {

    private static final Pattern OPTION = Pattern.compile("[\\w.]+=.*");
    private static final String KEYS = "small large rows batch listeners region callers"
            + " members protocol transport security runs meas warm jvm growth list";

    /**
     * Parses the arguments {@code [PATTERN...] [k=v...]}, in any order.
     *
     * @throws IllegalArgumentException if the arguments are invalid
     */
    static FeaturePlan of(List<String> words) {
        Predicate<String> isOption = OPTION.asMatchPredicate();
        Options options = Options.of(words.stream().filter(isOption).toList());
        // Consort validates its own settings, whose keys have a dot.
        Options.of(words.stream()
                        .filter(isOption)
                        .filter(word -> !word.split("=")[0].contains("."))
                        .toList())
                .only(KEYS.split(" "));
        return new FeaturePlan(
                words.stream().filter(isOption.negate()).map(Pattern::compile).toList(),
                Sizes.of(options),
                Stack.of(options),
                Timing.of(options),
                Settings.items(options.text("jvm", "-Xms4g,-Xmx4g,-XX:+UseG1GC")),
                options.isSet("growth"),
                options.isSet("list"));
    }

    /**
     * Returns the sections with only those rows in whose name a pattern occurs.
     *
     * @throws IllegalArgumentException if a pattern matches no row
     */
    List<Section> select(List<Section> all) {
        for (Pattern pattern : patterns) {
            if (all.stream().flatMap(section -> section.rows().stream()).noneMatch(row -> matches(pattern, row))) {
                throw new IllegalArgumentException("no row matches '" + pattern + "': list=yes prints the rows");
            }
        }
        return all.stream()
                .map(section -> new Section(
                        section.stack(),
                        section.rows().stream().filter(this::isSelected).toList()))
                .toList();
    }

    private boolean isSelected(Row row) {
        return patterns.isEmpty() || patterns.stream().anyMatch(pattern -> matches(pattern, row));
    }

    private static boolean matches(Pattern pattern, Row row) {
        return pattern.matcher(row.name()).find();
    }
}
