package org.consort.architecture;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Provisional;

/**
 * The types and members that later releases must keep: all that are public or protected and not {@link Provisional}.
 * The signatures are formatted identically on every JDK.
 */
final class StableApi {

    private final Set<Class<?>> types = new TreeSet<>(Comparator.comparing(Class::getName));

    /** Collects the stable types among the given top-level types and their nested types. */
    StableApi(Collection<Class<?>> exported) {
        exported.forEach(this::add);
    }

    private void add(Class<?> type) {
        if (isStable(type, type.getModifiers())) {
            types.add(type);
            Stream.of(type.getDeclaredClasses()).forEach(this::add);
        }
    }

    private static boolean isStable(AnnotatedElement element, int modifiers) {
        return (Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers))
                && !element.isAnnotationPresent(Provisional.class);
    }

    boolean contains(String typeName) {
        return types.stream().anyMatch(type -> type.getName().equals(typeName));
    }

    boolean contains(Member member) {
        return types.contains(member.getDeclaringClass()) && isStable((AnnotatedElement) member, member.getModifiers());
    }

    int typeCount() {
        return types.size();
    }

    long methodCount() {
        return types.stream()
                .flatMap(StableApi::members)
                .filter(Method.class::isInstance)
                .count();
    }

    /** One line for each type, followed by an indented line for each of its members. */
    List<String> signatures() {
        List<String> lines = new ArrayList<>();
        for (Class<?> type : types) {
            lines.add(declaration(type));
            members(type).map(member -> "    " + signature(member)).sorted().forEach(lines::add);
        }
        return lines;
    }

    /** The lines of {@link #signatures} that are missing from other such lines, each with the name of its type. */
    static Set<String> missing(List<String> lines, List<String> from) {
        Set<String> missing = qualified(lines);
        missing.removeAll(qualified(from));
        return missing;
    }

    private static Set<String> qualified(List<String> lines) {
        Set<String> qualified = new LinkedHashSet<>();
        String type = "";
        for (String line : lines) {
            if (line.startsWith(" ")) {
                qualified.add(type + "." + line.strip());
            } else if (!line.startsWith("#")) {
                qualified.add(line);
                type = line.replaceFirst(".*?(org\\.consort[\\w.]*).*", "$1");
            }
        }
        return qualified;
    }

    /** The stable signatures that mention a type of Consort that is not stable. */
    List<String> leaks() {
        List<String> leaks = new ArrayList<>();
        for (Class<?> type : types) {
            unstable(Stream.concat(supertypes(type), bounds(type)))
                    .forEach(name -> leaks.add(type.getName() + " mentions " + name));
            members(type)
                    .forEach(member -> unstable(mentioned(member))
                            .forEach(name ->
                                    leaks.add(type.getName() + ": " + signature(member) + " mentions " + name)));
        }
        return leaks;
    }

    private Stream<String> unstable(Stream<Type> mentioned) {
        return mentioned
                .flatMap(type -> Stream.of(type.getTypeName().split("[^\\w.$]+")))
                .filter(name -> name.startsWith("org.consort."))
                .filter(name -> !contains(name))
                .distinct();
    }

    private static Stream<Member> members(Class<?> type) {
        return Stream.<Member[]>of(type.getDeclaredFields(), type.getDeclaredConstructors(), type.getDeclaredMethods())
                .flatMap(Stream::of)
                .filter(member -> !member.isSynthetic() && isStable((AnnotatedElement) member, member.getModifiers()))
                .filter(member -> !isImplied(member));
    }

    /**
     * Returns true if the member is a method that every object has (such as {@code equals}), or that every enum has
     * (such as {@code values}).
     */
    private static boolean isImplied(Member member) {
        return member instanceof Method method
                && (List.of("equals(Object)", "hashCode()", "toString()")
                                .contains(method.getName() + parameters(method))
                        || method.getDeclaringClass().isEnum()
                                && method.getName().matches("values|valueOf"));
    }

    private static Stream<Type> mentioned(Member member) {
        if (member instanceof Field field) {
            return Stream.of(field.getGenericType());
        }
        Executable executable = (Executable) member;
        Type[] result = member instanceof Method method ? new Type[] {method.getGenericReturnType()} : new Type[0];
        return Stream.concat(
                Stream.of(result, executable.getGenericParameterTypes(), executable.getGenericExceptionTypes())
                        .flatMap(Stream::of),
                bounds(executable));
    }

    private static Stream<Type> bounds(GenericDeclaration declaration) {
        return Stream.of(declaration.getTypeParameters()).flatMap(variable -> Stream.of(variable.getBounds()));
    }

    private static Stream<Type> supertypes(Class<?> type) {
        Stream<Type> superclass =
                type.isEnum() || type.isRecord() ? Stream.empty() : Stream.ofNullable(type.getGenericSuperclass());
        Stream<Type> interfaces = Stream.of(type.getGenericInterfaces());
        if (Modifier.isFinal(type.getModifiers())) {
            interfaces = interfaces.flatMap(StableApi::withoutProvisional).distinct();
        }
        return Stream.concat(superclass, interfaces).filter(each -> each != Object.class);
    }

    /**
     * Replaces a provisional interface with the interfaces that it extends. A final class may implement one without
     * promising it, because no subclass inherits its methods.
     */
    private static Stream<Type> withoutProvisional(Type implemented) {
        return implemented instanceof Class<?> type && type.isAnnotationPresent(Provisional.class)
                ? Stream.of(type.getGenericInterfaces()).flatMap(StableApi::withoutProvisional)
                : Stream.of(implemented);
    }

    private static String declaration(Class<?> type) {
        String components = type.isRecord()
                ? "(" + names(Stream.of(type.getRecordComponents()).map(RecordComponent::getGenericType)) + ")"
                : "";
        return words(
                kind(type),
                type.getCanonicalName() + variables(type) + components,
                clause("extends", supertypes(type)));
    }

    private static String kind(Class<?> type) {
        if (type.isEnum() || type.isRecord()) {
            return type.isEnum() ? "enum" : "record";
        }
        String sealed = type.isSealed() ? "sealed" : "";
        if (type.isInterface()) {
            return words(sealed, type.isAnnotation() ? "@interface" : "interface");
        }
        return words(Modifier.toString(type.getModifiers() & ~Modifier.PUBLIC), sealed, "class");
    }

    /**
     * Formats a member's signature. The text starts with the member's name, so that overloads are sorted next to each
     * other.
     */
    private static String signature(Member member) {
        int shown = Modifier.PROTECTED | Modifier.STATIC | Modifier.ABSTRACT | Modifier.FINAL;
        String modifiers = Modifier.toString(member.getModifiers() & shown);
        if (member instanceof Field field) {
            return words(field.getName() + ":", modifiers, name(field.getGenericType()));
        }
        Executable executable = (Executable) member;
        String thrown = clause("throws", Stream.of(executable.getGenericExceptionTypes()));
        return member instanceof Method method
                ? words(
                        method.getName() + parameters(method) + ":",
                        modifiers,
                        variables(method),
                        name(method.getGenericReturnType()),
                        thrown)
                : words("new" + parameters(executable), modifiers, variables(executable), thrown);
    }

    private static String parameters(Executable executable) {
        String names = names(Stream.of(executable.getGenericParameterTypes()));
        return "(" + (executable.isVarArgs() ? names.replaceFirst("\\[]$", "...") : names) + ")";
    }

    private static String variables(GenericDeclaration declaration) {
        String variables = Stream.of(declaration.getTypeParameters())
                .map(variable -> words(
                        variable.getName(),
                        clause("extends", Stream.of(variable.getBounds()).filter(bound -> bound != Object.class))))
                .collect(Collectors.joining(", "));
        return variables.isEmpty() ? "" : "<" + variables + ">";
    }

    private static String clause(String keyword, Stream<Type> types) {
        String names = names(types);
        return names.isEmpty() ? "" : keyword + " " + names;
    }

    private static String names(Stream<Type> types) {
        return types.map(StableApi::name).collect(Collectors.joining(", "));
    }

    /** Returns the type's name without package prefixes. */
    private static String name(Type type) {
        return type.getTypeName().replaceAll("\\b[a-z]\\w*\\.", "").replace('$', '.');
    }

    private static String words(String... words) {
        return Stream.of(words).filter(word -> !word.isEmpty()).collect(Collectors.joining(" "));
    }
}
