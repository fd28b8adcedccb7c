package org.consort.architecture;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the types and members of Consort that some classes use or override, although an API does not have them. */
final class Linkage {

    private final JavaClasses own;

    Linkage(Function<ClassFileImporter, JavaClasses> source) {
        own = ArchConfiguration.withThreadLocalScope(configuration -> {
            // Unlike the other rules, this one needs the members of the referenced types.
            configuration.setProperty("import.dependencyResolutionProcess.maxIterationsForAccessesToTypes", "1");
            return source.apply(new ClassFileImporter());
        });
        if (own.isEmpty()) {
            throw new IllegalStateException("no classes found");
        }
    }

    Set<String> outside(StableApi api) {
        Set<String> found = new TreeSet<>();
        for (JavaClass type : own) {
            type.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(target -> isOfConsort(target) && !api.contains(target.getName()))
                    .forEach(target -> found.add(target.getName()));
            Stream.concat(used(type, found), overridden(type))
                    .filter(member -> isOfConsort(member.getOwner()) && !api.contains(member.reflect()))
                    .forEach(member -> found.add(member.getFullName()));
        }
        return found;
    }

    /** Returns the declarations of the members that the type uses, and adds those that no longer exist to the set. */
    private static Stream<JavaMember> used(JavaClass type, Set<String> missing) {
        return type.getAccessesFromSelf().stream().flatMap(access -> {
            AccessTarget target = access.getTarget();
            Optional<? extends JavaMember> member = target.resolveMember();
            if (member.isEmpty() && target.getOwner().getName().matches("(org\\.consort|com\\.example)\\..*")) {
                missing.add(target.getFullName());
            }
            return member.stream();
        });
    }

    private static Stream<JavaMethod> overridden(JavaClass type) {
        return Stream.concat(type.getAllRawSuperclasses().stream(), type.getAllRawInterfaces().stream())
                .flatMap(parent -> parent.getMethods().stream())
                .filter(inherited -> type.getMethods().stream()
                        .anyMatch(method -> method.getName().equals(inherited.getName())
                                && method.getDescriptor().equals(inherited.getDescriptor())));
    }

    private boolean isOfConsort(JavaClass type) {
        return type.getName().startsWith("org.consort.") && !own.contain(type.getName());
    }
}
