package org.consort.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that every logged warning of the host, the transports, the distributed objects and the Spring Boot starter has
 * a documented log code.
 */
class LogCodesTest {

    private static final Pattern SAID = Pattern.compile("\\b(?:LOG|log)\\.(?:warn|error)\\(\\s*(.{0,40})");
    private static final Pattern CODED = Pattern.compile("\"(CONSORT-[A-Z]\\d{3}) .*");
    private static final Pattern LISTED =
            Pattern.compile("(?m)^\\| `(CONSORT-[A-Z]\\d{3})` \\| [^|]{5,} \\| [^|]{5,} \\|$");

    /** The launcher is exempt, because the API is not on a container's class path. */
    @Test
    void modules_log_only_through_the_logger_that_escapes_control_characters() {
        List<String> direct = Repository.modules(module -> !module.path()
                        .matches("api|(docs|itests)/.*|distribution/(demo|examples/.*|container/launcher)"))
                .stream()
                .flatMap(module -> module.mainSources().stream())
                .filter(file -> Repository.text(file).contains("LoggerFactory.getLogger"))
                .map(Repository::name)
                .toList();

        assertEquals(List.of(), direct, "use PlainTextLogger.of");
    }

    @Test
    void each_warning_has_a_code_with_its_meaning_and_remedy() {
        Set<String> said = new TreeSet<>();
        List<String> bare = new ArrayList<>();
        for (Module module : Repository.modules(module -> module.path().equals(Module.HOST)
                || module.path().equals("api")
                || module.path().equals(Module.NODE)
                || module.path().equals(Module.OBJECTS)
                || module.path().equals("abstractions/services")
                || module.path().equals("distribution/addons/spring-boot")
                || module.path().equals("distribution/addons/vertx")
                || module.path().startsWith("transports/"))) {
            for (Path file : module.mainSources()) {
                Matcher line = SAID.matcher(Repository.text(file));
                while (line.find()) {
                    Matcher code = CODED.matcher(line.group(1));
                    if (code.matches()) {
                        said.add(code.group(1));
                    } else {
                        bare.add(Repository.name(file) + ": " + line.group(1));
                    }
                }
            }
        }
        List<String> listed = new ArrayList<>();
        Matcher row = LISTED.matcher(Repository.text(Repository.root().resolve("docs/reference/log-codes.md")));
        while (row.find()) {
            listed.add(row.group(1));
        }

        assertEquals(
                List.of(),
                bare,
                "warnings without a code: take the next free one, and explain it in docs/reference/log-codes.md");
        if (!Repository.hasAddons()) {
            // Without the add-ons, ignore the codes of the Spring Boot starter and of Vert.x.
            listed.removeIf(code -> code.matches("CONSORT-[BV].*"));
        }
        assertTrue(said.size() > 40, said.toString());
        assertEquals(
                List.copyOf(said), listed.stream().sorted().toList(), "docs/reference/log-codes.md has each code once");
    }
}
