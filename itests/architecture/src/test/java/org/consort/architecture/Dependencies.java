package org.consort.architecture;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.EvaluationResult;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The rules for dependencies between modules, packages and classes. */
final class Dependencies {

    private static final String OURS = "org.consort";

    private Dependencies() {}

    /** Returns the dependencies on a module from modules that are not allowed to use it. */
    static List<String> againstDirection(Map<Module, JavaClasses> all) {
        Map<String, Module> owners = new HashMap<>();
        all.forEach((module, classes) -> classes.forEach(type -> owners.put(type.getName(), module)));
        List<String> wrong = new ArrayList<>();
        all.forEach((module, classes) -> {
            for (JavaClass type : classes) {
                for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                    Module target = owners.get(
                            dependency.getTargetClass().getBaseComponentType().getName());
                    if (target != null && !module.maySee(target)) {
                        wrong.add(module + " sees " + target + ": " + dependency.getDescription());
                    }
                }
            }
        });
        return wrong;
    }

    /**
     * Returns the packages that are split across several modules. In OSGi, one module's part of such a package would
     * hide the other parts.
     */
    static List<String> split(Map<Module, JavaClasses> all) {
        Map<String, TreeSet<String>> homes = new TreeMap<>();
        all.forEach((module, classes) ->
                classes.forEach(type -> homes.computeIfAbsent(type.getPackageName(), name -> new TreeSet<>())
                        .add(module.path())));
        return homes.entrySet().stream()
                .filter(home -> home.getValue().size() > 1)
                .map(Object::toString)
                .toList();
    }

    /**
     * Returns the dependency cycles between packages. One exception is allowed: {@code Node} in the API refers to two
     * SPI types, because users pass their own models to {@code Node} and start it in a plain JVM.
     */
    static List<String> cycles(JavaClasses classes) {
        EvaluationResult result = slices().assignedFrom(new ByPackage())
                .should()
                .beFreeOfCycles()
                .ignoreDependency("org.consort.Node", "org.consort.spi.NodeFactory")
                .ignoreDependency("org.consort.Node", "org.consort.spi.model.ModelFactory")
                .allowEmptyShould(false)
                .evaluate(classes);
        return result.getFailureReport().getDetails();
    }

    /**
     * Returns the dependencies from a lower layer on a higher layer, and the packages that belong to no layer.
     *
     * @param layers the package names, from the lowest layer to the highest
     */
    static Set<String> upwards(JavaClasses classes, List<String> layers) {
        Set<String> wrong = new TreeSet<>();
        uses(classes).forEach((user, used) -> {
            int layer = layers.indexOf(packageOf(user));
            if (layer < 0) {
                wrong.add(packageOf(user) + " is in no layer");
            }
            used.stream()
                    .filter(other -> layer >= 0 && layers.indexOf(packageOf(other)) > layer)
                    .forEach(other -> wrong.add(user + " uses " + other));
        });
        return wrong;
    }

    /** Returns the sets of more than {@code limit} classes that all depend on each other, directly or transitively. */
    static Set<Set<String>> classCycles(JavaClasses classes, int limit) {
        Map<String, Set<String>> uses = uses(classes);
        Map<String, Set<String>> reached = new HashMap<>();
        uses.keySet().forEach(type -> reached.put(type, reachable(type, uses)));
        Set<Set<String>> cycles = new HashSet<>();
        reached.forEach((type, others) -> {
            Set<String> cycle = new TreeSet<>(others);
            cycle.removeIf(other -> !reached.get(other).contains(type));
            if (cycle.size() > limit) {
                cycles.add(cycle);
            }
        });
        return cycles;
    }

    private static Set<String> reachable(String from, Map<String, Set<String>> uses) {
        Set<String> found = new HashSet<>(Set.of(from));
        Deque<String> next = new ArrayDeque<>(found);
        while (!next.isEmpty()) {
            uses.get(next.remove()).stream().filter(found::add).forEach(next::add);
        }
        return found;
    }

    /**
     * Maps the name of each given class to the names of the other given classes that it depends on. A nested class
     * counts as part of its top-level class.
     */
    static Map<String, Set<String>> uses(JavaClasses classes) {
        Map<String, Set<String>> uses = new TreeMap<>();
        classes.forEach(type -> uses.put(topLevel(type), new TreeSet<>()));
        for (JavaClass type : classes) {
            type.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> topLevel(dependency.getTargetClass().getBaseComponentType()))
                    .filter(other -> uses.containsKey(other) && !other.equals(topLevel(type)))
                    .forEach(uses.get(topLevel(type))::add);
        }
        return uses;
    }

    private static String topLevel(JavaClass type) {
        return type.getName().replaceFirst("\\$.*", "");
    }

    private static String packageOf(String type) {
        return type.substring(0, type.lastIndexOf('.'));
    }

    private static final class ByPackage implements SliceAssignment {

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return type.getPackageName().startsWith(OURS)
                    ? SliceIdentifier.of(type.getPackageName())
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    }
}
