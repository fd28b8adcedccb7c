package org.consort.services.release;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Distinguishes the classes of an application from the classes of its libraries, which may be in the same JAR. For a
 * class in {@code com.acme.shop}, the application is everything below {@code com.acme}. For a class in
 * {@code shop.orders}, it is everything below {@code shop}. Class names are given as resource names, such as
 * {@code com/acme/Shop.class}.
 */
final class ApplicationClasses {

    static final String SUFFIX = ".class";

    /**
     * The first segment of a package name is treated as a top-level domain, such as {@code com}, if it has at most this
     * many characters.
     */
    private static final int DOMAIN_CHARS = 3;

    private final Class<?> root;

    /** The application's top folder, with a trailing slash; empty for the unnamed package. */
    private final String folder;

    ApplicationClasses(Class<?> root) {
        this.root = root;
        String name = nameOf(root);
        int first = name.indexOf('/');
        int end = first > DOMAIN_CHARS ? first : Math.max(first, name.indexOf('/', first + 1));
        this.folder = name.substring(0, (name.startsWith("org/consort/") ? name.lastIndexOf('/') : end) + 1);
    }

    /** Returns the resource name of a class. For a lambda, returns the name of the class that contains its code. */
    static String nameOf(Class<?> type) {
        return (type.isHidden() ? type.getNestHost() : type).getName().replace('.', '/') + SUFFIX;
    }

    boolean contains(Class<?> type) {
        return !type.isArray() && contains(nameOf(type));
    }

    boolean contains(String name) {
        return folder.isEmpty() ? !name.contains("/") : name.startsWith(folder);
    }

    /** Returns the fields that the application's classes give an object, except for static and transient ones. */
    List<Field> stateFields(Class<?> actual) {
        return fieldsWithout(Modifier.STATIC | Modifier.TRANSIENT, actual);
    }

    /** Returns the fields that the application's classes give an object, except for those with one of the modifiers. */
    List<Field> fieldsWithout(int modifiers, Class<?> actual) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> type = actual; contains(type); type = type.getSuperclass()) {
            Arrays.stream(type.getDeclaredFields())
                    .filter(field -> (field.getModifiers() & modifiers) == 0)
                    .sorted(Comparator.comparing(Field::getName))
                    .forEach(fields::add);
        }
        return fields;
    }

    /** Returns true if an object has a field that refers to another object, and is not among its state fields. */
    boolean hasOtherReferences(Class<?> actual) {
        List<Field> state = stateFields(actual);
        return Stream.<Class<?>>iterate(actual, Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> Arrays.stream(type.getDeclaredFields()))
                .anyMatch(field -> !Modifier.isStatic(field.getModifiers())
                        && !field.getType().isPrimitive()
                        && !state.contains(field));
    }

    /**
     * Lists the application's classes in the JAR, folder or bundle of the root class. Returns an empty list for other
     * locations, which cannot be listed, such as the in-memory classes of the source launcher.
     *
     * @param location the URL of the root class's class file
     */
    List<String> list(URL location) throws IOException {
        Collection<String> names = switch (location.getProtocol()) {
            case "file" -> inFolder(location);
            case "jar" -> inJar(location);
            case "bundle", "bundleresource" -> InBundle.list(root);
            default -> List.of();
        };
        return names.stream()
                .filter(name -> name.endsWith(SUFFIX) && contains(name))
                .toList();
    }

    private List<String> inFolder(URL location) throws IOException {
        try {
            String up = "../".repeat(nameOf(root).split("/", -1).length);
            Path top =
                    Path.of(location.toURI()).resolve(up + folder).normalize().toRealPath();
            try (Stream<Path> files = folder.isEmpty() ? Files.list(top) : Files.walk(top)) {
                return files.map(
                                file -> folder + top.relativize(file).toString().replace(File.separatorChar, '/'))
                        .toList();
            }
        } catch (URISyntaxException e) {
            throw new IOException("can't list the classes beside " + location, e);
        }
    }

    private List<String> inJar(URL location) throws IOException {
        if (!(location.openConnection() instanceof JarURLConnection connection)) {
            throw new IOException("can't list the classes beside " + location);
        }
        connection.setUseCaches(false);
        try (JarFile jar = connection.getJarFile()) {
            // An executable JAR may keep its classes in a subfolder, so determine that prefix.
            String entry = connection.getEntryName();
            String base = entry.substring(0, entry.length() - nameOf(root).length());
            return jar.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.startsWith(base))
                    .map(name -> name.substring(base.length()))
                    .toList();
        }
    }

    /**
     * Lists the classes in a bundle. It is a separate class because the OSGi classes are not available in a plain JVM.
     */
    private static final class InBundle {
        static Collection<String> list(Class<?> type) {
            return FrameworkUtil.getBundle(type)
                    .adapt(BundleWiring.class)
                    .listResources(
                            "/", "*" + SUFFIX, BundleWiring.LISTRESOURCES_LOCAL | BundleWiring.LISTRESOURCES_RECURSE);
        }
    }
}
