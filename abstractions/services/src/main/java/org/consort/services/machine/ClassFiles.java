package org.consort.services.machine;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Reads the class file of an application's class, and the class files that it refers to. Loads no class. */
final class ClassFiles {

    /** Updating the JDK or the container does not change the release of an application. */
    private static final List<String> PLATFORM = List.of("java/", "org/consort/", "org/osgi/", "org/slf4j/");

    private static final int HEADER_BYTES = 8;
    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;

    private ClassFiles() {}

    /**
     * Visits the class files in an order that depends only on their content.
     *
     * @return false if the class has no class file, because it is generated
     */
    static boolean visit(Class<?> root, Consumer<byte[]> visitor) throws IOException {
        String rootName = root.getName().replace('.', '/');
        Set<String> seen = new HashSet<>(Set.of(rootName));
        for (Deque<String> queue = new ArrayDeque<>(seen); !queue.isEmpty(); ) {
            Optional<byte[]> file = read(root.getClassLoader(), queue.remove());
            if (file.isPresent()) {
                visitor.accept(file.get());
                for (String name : referencedClasses(file.get())) {
                    if (seen.add(name) && (packageOf(name).equals(packageOf(rootName)) || !isPlatform(name))) {
                        queue.add(name);
                    }
                }
            }
        }
        // Every class file refers to a superclass.
        return seen.size() > 1;
    }

    private static String packageOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    private static boolean isPlatform(String name) throws IOException {
        return PLATFORM.stream().anyMatch(name::startsWith)
                || read(ClassLoader.getPlatformClassLoader(), name).isPresent();
    }

    private static Optional<byte[]> read(ClassLoader loader, String name) throws IOException {
        try (InputStream in = loader.getResourceAsStream(name + ".class")) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        }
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
                .map(slot -> texts[slot])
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
