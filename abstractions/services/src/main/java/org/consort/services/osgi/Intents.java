package org.consort.services.osgi;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The intents of the Remote Services specification (OSGi Compendium, 100.6 and 100.7) that Consort implements. */
final class Intents {

    /** The intent for DTOs and the other basic data types, and for a call timeout. */
    static final String BASIC = "osgi.basic";

    /** The intent for methods that return a future or a promise. */
    static final String ASYNC = "osgi.async";

    /** The name of the service property that lists the intents that a service provides. */
    static final String PROVIDED = "service.intents";

    static final String TIMEOUT = BASIC + ".timeout";

    private Intents() {}

    /** Returns the intents that Consort provides, together with the intents that the service implements itself. */
    static Set<String> provided(Function<String, @Nullable Object> properties) {
        Set<String> provided = new TreeSet<>(List.of(BASIC, ASYNC));
        provided.addAll(ExportedService.strings(properties.apply(PROVIDED)));
        return provided;
    }

    /** The required intents that are not provided. A qualified intent, such as {@code a.b}, satisfies {@code a}. */
    static List<String> missing(Function<String, @Nullable Object> properties) {
        Set<String> provided = provided(properties);
        return Stream.of("service.exported.intents", "service.exported.intents.extra")
                .flatMap(name -> ExportedService.strings(properties.apply(name)).stream())
                .filter(intent ->
                        provided.stream().noneMatch(each -> each.equals(intent) || each.startsWith(intent + ".")))
                .toList();
    }

    /**
     * The timeout that a service's properties ask for.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    static Optional<Duration> timeout(Function<String, @Nullable Object> properties) {
        return Optional.ofNullable(properties.apply(TIMEOUT)).map(value -> {
            if (!value.toString().matches("[1-9][0-9]{0,17}")) {
                throw new IllegalArgumentException(
                        TIMEOUT + " is '" + value + "', but must be a positive number of milliseconds");
            }
            return Duration.ofMillis(Long.parseLong(value.toString()));
        });
    }
}
