package org.consort.shell;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.FrameworkWiring;

/** Checks whether a bundle would resolve in this container, without touching the bundle that it will replace. */
final class ResolveCheck {

    private final BundleContext context;

    ResolveCheck(BundleContext context) {
        this.context = context;
    }

    /**
     * Installs a copy under another name, resolves it, and uninstalls it. The copy is not started.
     *
     * @throws BundleException if it does not resolve; the message states what is missing
     */
    void resolve(Path jar, JarHeader header) throws BundleException, IOException {
        if (header.fragment()) {
            return;
        }
        Path copy = Files.createTempFile("consort-trial", ".jar");
        try {
            rename(jar, copy, "trial." + header.name());
            Bundle candidate = install(copy, header);
            try {
                if (!wiring().resolveBundles(List.of(candidate))) {
                    Optional<String> missing = new MissingPackages(context).of(candidate);
                    if (missing.isPresent()) {
                        throw new BundleException(missing.get());
                    }
                    // No single requirement is missing, so several requirements conflict. Try to start the copy, which
                    // must fail, so that the framework reports the conflict.
                    candidate.start(Bundle.START_TRANSIENT);
                }
            } finally {
                candidate.uninstall();
                wiring().refreshBundles(List.of(candidate));
            }
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    private Bundle install(Path copy, JarHeader header) throws BundleException, IOException {
        try (InputStream in = Files.newInputStream(copy)) {
            return context.installBundle("trial:" + header.name(), in);
        }
    }

    private FrameworkWiring wiring() {
        return context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(FrameworkWiring.class);
    }

    private static void rename(Path jar, Path copy, String name) throws IOException {
        try (JarFile from = new JarFile(jar.toFile())) {
            Manifest manifest = new Manifest(from.getManifest());
            manifest.getMainAttributes().putValue(Constants.BUNDLE_SYMBOLICNAME, name);
            try (OutputStream file = Files.newOutputStream(copy);
                    JarOutputStream out = new JarOutputStream(file, manifest)) {
                for (JarEntry entry : java.util.Collections.list(from.entries())) {
                    if (!entry.getName().equals(JarFile.MANIFEST_NAME)) {
                        out.putNextEntry(new JarEntry(entry.getName()));
                        try (InputStream in = from.getInputStream(entry)) {
                            in.transferTo(out);
                        }
                    }
                }
            }
        }
    }
}
