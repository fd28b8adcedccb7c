package org.consort.host.kernel.context;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The syntax of seeds that are looked up: {@code dns:HOST:PORT} and {@code file:PATH}, with or without
 * {@code TRANSPORT@} before them.
 */
public final class SeedSources {

    /**
     * Matches a seed that is looked up. Its capturing groups are the transport prefix, the kind of source, and the
     * rest.
     */
    public static final Pattern SOURCE = Pattern.compile("((?:[A-Za-z0-9._+:-]{1,200}@)?)(dns|file):(.+)");

    private static final Pattern NAME = Pattern.compile(".+:[0-9]{1,5}");

    private SeedSources() {}

    /** Returns true if any of the given seeds is a source that has to be looked up. */
    public static boolean looksUp(List<String> seeds) {
        return seeds.stream().anyMatch(seed -> SOURCE.matcher(seed).matches());
    }

    /** Returns a description of the first invalid seed, or empty if all seeds are valid. */
    public static Optional<String> syntaxError(List<String> seeds) {
        for (String seed : seeds) {
            Matcher source = SOURCE.matcher(seed);
            if (!source.matches()) {
                continue;
            }
            boolean dns = source.group(2).equals("dns");
            if (dns && !NAME.matcher(source.group(3)).matches()) {
                return Optional.of("seed '" + seed + "' has no port: write dns:HOST:PORT");
            }
            if (dns && ModuleLayer.boot().findModule("jdk.naming.dns").isEmpty()) {
                return Optional.of(
                        "seed '" + seed
                                + "' needs the module jdk.naming.dns, which this Java runtime lacks: add it with --add-modules");
            }
            if (!dns && !Path.of(source.group(3)).isAbsolute()) {
                return Optional.of("seed '" + seed + "' is not an absolute path: write file:/PATH");
            }
        }
        return Optional.empty();
    }
}
