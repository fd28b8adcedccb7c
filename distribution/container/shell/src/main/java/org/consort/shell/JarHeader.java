package org.consort.shell;

import java.io.IOException;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;

/**
 * The manifest headers of a bundle's jar.
 *
 * @param name the bundle's symbolic name
 * @param version the bundle's version
 * @param fragment whether the bundle is a fragment, which extends another bundle
 */
record JarHeader(String name, Version version, boolean fragment) {

    /**
     * Reads the headers. Also reads all bytes of the jar, in order to detect a truncated file.
     *
     * @throws IOException if the file is not a valid jar or not a bundle; the message states which
     */
    static JarHeader read(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            Manifest manifest = file.getManifest();
            String name = manifest == null ? null : value(manifest, Constants.BUNDLE_SYMBOLICNAME);
            if (manifest == null || name == null) {
                throw new IOException("it is not an OSGi bundle: its manifest has no " + Constants.BUNDLE_SYMBOLICNAME);
            }
            for (var entry : java.util.Collections.list(file.entries())) {
                try (var in = file.getInputStream(entry)) {
                    in.transferTo(java.io.OutputStream.nullOutputStream());
                }
            }
            String version = value(manifest, Constants.BUNDLE_VERSION);
            return new JarHeader(
                    name.split(";")[0].trim(),
                    Version.parseVersion(version),
                    value(manifest, Constants.FRAGMENT_HOST) != null);
        } catch (java.util.zip.ZipException e) {
            throw new IOException("it is not a jar file, or is truncated: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new IOException("its manifest is invalid: " + e.getMessage(), e);
        }
    }

    private static @Nullable String value(Manifest manifest, String header) {
        return manifest.getMainAttributes().getValue(header);
    }
}
