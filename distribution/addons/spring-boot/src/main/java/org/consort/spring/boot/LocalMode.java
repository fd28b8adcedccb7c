package org.consort.spring.boot;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;

/** Decides whether an application runs alone, as the only member of its group. */
final class LocalMode {

    private static final Pattern TEST_FRAMEWORK =
            Pattern.compile("org\\.(junit|testng|springframework\\.test|springframework\\.boot\\.test)\\..*");

    private LocalMode() {}

    /**
     * Returns true if the application says that it runs alone, or if a test starts it without seeds.
     *
     * @param local the value of {@code consort.local}
     * @throws ConsortPropertyException if running alone would ignore seeds that {@code consort.local} does not override
     */
    static boolean isOn(@Nullable Boolean local, Environment environment) {
        if (local == null) {
            return isTest() && !firstSourceHasSeeds(environment);
        } else if (local && firstSourceHasSeeds(environment) && !isTest()) {
            throw new ConsortPropertyException(
                    "consort.local",
                    "it is true although consort.group.seeds is set, so each instance would lead a group of its own");
        }
        return local;
    }

    /** Detects a test as Spring Boot's developer tools do: by the classes that have called the application's start. */
    private static boolean isTest() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(
                        frame -> TEST_FRAMEWORK.matcher(frame.getClassName()).matches()));
    }

    /** Returns true if there are seeds, and no source with a higher precedence sets {@code consort.local}. */
    private static boolean firstSourceHasSeeds(Environment environment) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (has(source, "consort.group.seeds") || has(source, "consort.group.seeds[0]")) {
                return true;
            } else if (has(source, "consort.local")) {
                return false;
            }
        }
        return false;
    }

    private static boolean has(ConfigurationPropertySource source, String name) {
        return source.getConfigurationProperty(ConfigurationPropertyName.of(name)) != null;
    }
}
