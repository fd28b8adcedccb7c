package org.consort.feature;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reads a feature and collects its bundles. A container registers one as an OSGi service. Both methods block.
 *
 * <p>A bundle with the attribute {@code "file"} is read from that path, relative to the feature's document. Any other
 * bundle is looked up by its Maven coordinates: first as {@code artifactId-version.jar} next to the document, then in
 * the node's Maven repositories.
 */
@ProviderType
public interface FeatureReader {

    /**
     * Reads a feature from this machine's disk.
     *
     * @param file a JSON document, or a ZIP file as in {@link #read(InputStream, Consumer)}
     * @param repositories Maven repositories to search before those of the node's configuration
     * @param progress receives a progress message for operators before each download
     * @throws IOException if a file can't be read, a bundle is not found, or the feature is invalid; the message says
     *     what to correct
     */
    FeatureArchive read(Path file, List<URI> repositories, Consumer<String> progress) throws IOException;

    /**
     * Reads a feature that a client has sent. The feature can't refer to files of this machine, or name other
     * repositories.
     *
     * @param content a JSON document, or a ZIP file with the document as {@code feature.json} and the files that it
     *     refers to; not closed
     * @throws IOException as {@link #read(Path, List, Consumer)} does
     */
    FeatureArchive read(InputStream content, Consumer<String> progress) throws IOException;
}
