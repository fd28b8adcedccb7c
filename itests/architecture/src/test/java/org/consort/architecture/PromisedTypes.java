package org.consort.architecture;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consort.Provisional;

/** Selects the top-level types that {@code docs/reference/compatibility.md} makes promises about. */
final class PromisedTypes {

    private static final String OF_EXTENSIONS = "org\\.consort\\.(spi\\.access\\.Role|commands\\."
            + "(ApiRequest|ApiResponse|Command|Extension|InventoryList|JsonFields|Outcomes|Query|Route))";

    private PromisedTypes() {}

    static List<Class<?>> stable() {
        return Stream.concat(stableInCore().stream(), stableInAddons().stream()).toList();
    }

    static List<Class<?>> stableInCore() {
        List<Class<?>> types = new ArrayList<>(load(names("api|abstractions/objects", "\n@Export")
                .filter(name -> !name.startsWith("org.consort.internal."))));
        types.addAll(load(names("protocols/views|itests/junit", "")));
        types.removeIf(type -> type.getPackage().isAnnotationPresent(Provisional.class));
        return types;
    }

    static List<Class<?>> stableInAddons() {
        return load(names(Module.ADDONS + "/(spring-boot|spring-integration|shedlock|micrometer)", ""));
    }

    /** The provisional types that transports and extensions need. The versions of their packages guard them. */
    static List<Class<?>> versioned() {
        return load(Stream.concat(
                names("transports/links", ""),
                names("api|" + Module.COMMANDS, "").filter(name -> name.matches(OF_EXTENSIONS))));
    }

    /** The types of the modules whose paths match, in the packages whose {@code package-info.java} has this text. */
    private static Stream<String> names(String paths, String mark) {
        List<String> names = new ArrayList<>();
        for (Module module : Repository.modules(each -> each.path().matches(paths))) {
            for (Path source : module.mainSources()) {
                Path packageInfo = source.resolveSibling("package-info.java");
                if (!source.equals(packageInfo) && Repository.text(packageInfo).contains(mark)) {
                    names.add(module.packageOf(source) + "."
                            + source.getFileName().toString().replace(".java", ""));
                }
            }
        }
        return names.stream();
    }

    private static List<Class<?>> load(Stream<String> names) {
        return names.<Class<?>>map(PromisedTypes::load).toList();
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, PromisedTypes.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    name + " is not compiled: run the build from the root of the repository", e);
        }
    }
}
