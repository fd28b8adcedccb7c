package org.consort.internal.osgi;

import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.spi.Settings;
import org.jspecify.annotations.Nullable;

/**
 * The text of a {@code .cfg} or {@code .config} file, for comparison with the settings in Config Admin. File Install
 * does not export its parser, so this class only approximates it, and the parsed values are never used as settings.
 */
final class ConfigurationText {

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^${}]*?)(?::([-+])([^${}]*))?}");

    /**
     * Matches the syntax that is ignored when values are compared: type codes, quotes, brackets, escapes and spaces.
     */
    private static final Pattern SYNTAX = Pattern.compile("^[A-Za-z](?=[\"\\[(])|,(?=[\\s\\])]*$)|[\"\\[\\]()\\\\\\s]");

    /**
     * The maximum number of substitution passes. The limit is needed because variables can refer to each other in a
     * cycle.
     */
    private static final int MAX_DEPTH = 8;

    private final Properties values = new Properties();
    private final Function<String, @Nullable String> framework;

    ConfigurationText(String text, Function<String, @Nullable String> framework) throws IOException {
        this.framework = framework;
        values.load(new StringReader(text));
    }

    /**
     * Returns true if File Install would produce the given settings from this text, with the current values of the
     * variables.
     */
    boolean yields(Map<String, String> settings) {
        Map<String, String> own = new TreeMap<>();
        values.forEach((key, value) -> own.put((String) key, substitute((String) value)));
        own.keySet().removeIf(Settings::isContainerKey);
        return withoutSyntax(own).equals(withoutSyntax(settings));
    }

    private static Map<String, String> withoutSyntax(Map<String, String> settings) {
        Map<String, String> bare = new TreeMap<>(settings);
        bare.replaceAll((key, value) -> SYNTAX.matcher(value).replaceAll(""));
        return bare;
    }

    private String substitute(String value) {
        String text = value;
        for (int depth = 0; depth < MAX_DEPTH; depth++) {
            text = VARIABLE.matcher(text).replaceAll(variable -> Matcher.quoteReplacement(expand(variable)));
        }
        return text;
    }

    private String expand(MatchResult variable) {
        String name = variable.group(1);
        String outside = name.startsWith("env:")
                ? System.getenv(name.substring("env:".length()))
                : name.isEmpty() ? "" : framework.apply(name);
        String value = values.getProperty(name, Objects.toString(outside, ""));
        return (value.isEmpty() ? "-" : "+").equals(variable.group(2)) ? variable.group(3) : value;
    }
}
