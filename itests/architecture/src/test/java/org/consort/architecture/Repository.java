package org.consort.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The repository that contains these tests. Modules are read from the POMs, so new ones are checked automatically. */
final class Repository {

    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

    private Repository() {}

    static Path root() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("api/pom.xml"))) {
            folder = folder.getParent();
            if (folder == null) {
                throw new IllegalStateException("run these tests from within the repository");
            }
        }
        return folder;
    }

    static List<Module> modules() {
        List<Module> found = new ArrayList<>();
        collect(root(), "", found);
        return found;
    }

    static List<Module> modules(Predicate<Module> wanted) {
        return modules().stream().filter(wanted).toList();
    }

    static boolean hasAddons() {
        return Files.exists(root().resolve(Module.ADDONS + "/pom.xml"));
    }

    /**
     * Returns true if the file belongs to the add-ons and the add-ons have been deleted. The core is also built and
     * checked without the add-ons, while its documents still refer to their files.
     */
    static boolean isInDeletedAddons(Path file) {
        return !hasAddons() && file.normalize().startsWith(root().resolve(Module.ADDONS));
    }

    static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A path relative to the root, with {@code /} as the separator. */
    static String name(Path file) {
        Path root = root();
        return (file.startsWith(root) ? root.relativize(file) : file).toString().replace('\\', '/');
    }

    private static void collect(Path folder, String prefix, List<Module> into) {
        Matcher matcher = MODULE.matcher(text(folder.resolve("pom.xml")));
        while (matcher.find()) {
            String path = prefix + matcher.group(1);
            if (isInDeletedAddons(root().resolve(path))) {
                continue;
            }
            into.add(new Module(path, root().resolve(path)));
            collect(root().resolve(path), path + "/", into);
        }
    }
}
