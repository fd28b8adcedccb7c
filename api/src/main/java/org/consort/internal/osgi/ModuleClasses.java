package org.consort.internal.osgi;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.wiring.BundleWiring;

/**
 * Checks that the bundle of a model, protocol or transport has its own classes. The JVM notices a missing class only at
 * its first use, which may be in the middle of a log entry, or on the thread of a library that swallows the error.
 */
public final class ModuleClasses {

    private ModuleClasses() {}

    /**
     * Checks the package of this class and its subpackages, without loading any class. Skips a bundle that has the
     * version of this API, because reading all bundles of a release would slow down every start.
     *
     * @throws LinkageError if a class of these packages is missing, or is no class file
     */
    public static void check(Class<?> module) {
        Bundle bundle = FrameworkUtil.getBundle(module);
        Bundle api = FrameworkUtil.getBundle(ModuleClasses.class);
        BundleWiring wiring = bundle == null ? null : bundle.adapt(BundleWiring.class);
        if (wiring == null || api == null || wiring.getRevision().getVersion().equals(api.getVersion())) {
            return;
        }
        Set<String> files = new TreeSet<>(Objects.requireNonNullElse(
                wiring.listResources(
                        "/" + module.getPackageName().replace('.', '/'),
                        "*.class",
                        BundleWiring.LISTRESOURCES_LOCAL | BundleWiring.LISTRESOURCES_RECURSE),
                List.of()));
        Set<String> folders = files.stream().map(ModuleClasses::folder).collect(Collectors.toSet());
        ClassLoader loader = module.getClassLoader();
        for (String file : files) {
            for (String name : references(loader, file)) {
                if (folders.contains(folder(name))
                        && !files.contains(name + ".class")
                        && loader.getResource(name + ".class") == null) {
                    throw new NoClassDefFoundError(name);
                }
            }
        }
    }

    private static String folder(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    private static List<String> references(ClassLoader loader, String file) {
        try (InputStream in = loader.getResourceAsStream(file)) {
            return in == null ? List.of() : references(new DataInputStream(new BufferedInputStream(in)));
        } catch (IOException | IndexOutOfBoundsException e) {
            throw new ClassFormatError(file + " can't be read: " + e);
        }
    }

    /** Returns the classes in the constant pool of a class file; see section 4.4 of the JVM specification. */
    private static List<String> references(DataInputStream in) throws IOException {
        if (in.readInt() != 0xCAFEBABE) {
            throw new IOException("it is no class file");
        }
        in.skipNBytes(4);
        String[] texts = new String[in.readUnsignedShort()];
        List<Integer> classes = new ArrayList<>();
        for (int index = 1; index < texts.length; index++) {
            switch (in.readUnsignedByte()) {
                case 1 -> texts[index] = in.readUTF();
                case 7 -> classes.add(in.readUnsignedShort());
                case 8, 16, 19, 20 -> in.skipNBytes(2);
                case 15 -> in.skipNBytes(3);
                case 5, 6 -> {
                    in.skipNBytes(8);
                    index++;
                }
                default -> in.skipNBytes(4);
            }
        }
        return classes.stream().map(index -> String.valueOf(texts[index])).toList();
    }
}
