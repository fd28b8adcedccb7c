package org.consort.services.release;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads the class files on which the behaviour of a class may depend. Loads no class. */
final class ClassFiles {

    /**
     * The platform packages that are left out of the fingerprint, so that updating the JDK or the container does not
     * change the release of an application.
     */
    private static final List<String> PLATFORM = List.of("java/", "org/consort/", "org/osgi/", "org/slf4j/");

    private static final Pattern VERSIONED = Pattern.compile("!/META-INF/versions/\\d+/");
    private static final int HEADER_BYTES = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;

    private ClassFiles() {}

    /** The URL of a class file; empty if the class is generated. */
    static Optional<URL> locate(Class<?> type) {
        return Optional.ofNullable(type.getClassLoader())
                .map(loader -> loader.getResource(ApplicationClasses.nameOf(type)));
    }

    /**
     * Visits the class, the classes that it refers to directly or indirectly, and the other {@link ApplicationClasses}
     * in the same location, because they may be injected. The order depends only on the class files.
     */
    static void visit(Class<?> root, Consumer<byte[]> visitor) throws IOException {
        ClassLoader loader = root.getClassLoader();
        String rootName = ApplicationClasses.nameOf(root);
        URL location = locate(root).orElseThrow(() -> new IOException(root.getName() + " has no class file"));
        ApplicationClasses application = new ApplicationClasses(root);
        Set<String> seen = new HashSet<>(Set.of(rootName));
        for (Deque<String> queue = new ArrayDeque<>(seen); !queue.isEmpty(); ) {
            Optional<byte[]> file = read(loader, queue.remove());
            if (file.isPresent()) {
                visitor.accept(file.get());
                for (String name : referencedClasses(file.get())) {
                    if (seen.add(name) && (application.contains(name) || !isPlatform(name))) {
                        queue.add(name);
                    }
                }
            }
        }
        for (String name : new TreeSet<>(application.list(location))) {
            if (seen.add(name)) {
                read(loader, name).ifPresent(visitor);
            }
        }
    }

    private static boolean isPlatform(String name) {
        return PLATFORM.stream().anyMatch(name::startsWith)
                || ClassLoader.getPlatformClassLoader().getResource(name) != null;
    }

    /**
     * Reads a class file. In a multi-release JAR it reads the base version, so that the result does not depend on the
     * JDK.
     */
    private static Optional<byte[]> read(ClassLoader loader, String name) throws IOException {
        String location = String.valueOf(loader.getResource(name));
        String base = VERSIONED.matcher(location).replaceFirst("!/");
        try (InputStream in = base.equals(location) ? loader.getResourceAsStream(name) : openUncached(base)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (FileNotFoundException onlyForSomeJdks) {
            return Optional.empty();
        }
    }

    private static InputStream openUncached(String location) throws IOException {
        URLConnection connection = URI.create(location).toURL().openConnection();
        connection.setUseCaches(false);
        return connection.getInputStream();
    }

    /** The classes in the constant pool, except for arrays (JVMS §4.4). */
    private static List<String> referencedClasses(byte[] file) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(file));
        in.skipNBytes(HEADER_BYTES);
        String[] texts = new String[in.readUnsignedShort()];
        List<Integer> classes = new ArrayList<>();
        for (int slot = 1; slot < texts.length; ) {
            int tag = in.readUnsignedByte();
            switch (tag) {
                case UTF8 -> texts[slot] = in.readUTF();
                case CLASS -> classes.add(in.readUnsignedShort());
                default -> in.skipNBytes(constantBytes(tag));
            }
            slot += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        return classes.stream()
                .map(slot -> texts[slot] + ApplicationClasses.SUFFIX)
                .filter(name -> !name.startsWith("["))
                .toList();
    }

    private static int constantBytes(int tag) throws IOException {
        return switch (tag) {
            case 8, 16, 19, 20 -> 2;
            case 15 -> 3;
            case 3, 4, 9, 10, 11, 12, 17, 18 -> 4;
            case LONG, DOUBLE -> 8;
            default -> throw new IOException("a class file has a constant with the unknown tag " + tag);
        };
    }
}
