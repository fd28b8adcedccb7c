package org.consort;

import java.util.Collection;
import java.util.Optional;
import java.util.ServiceLoader;
import org.consort.spi.NodeFactory;
import org.consort.spi.model.ModelFactory;
import org.osgi.annotation.versioning.ProviderType;

/**
 * One running Consort process. In an OSGi container nodes are created from configuration. In a plain JVM, create one
 * like this:
 *
 * <pre>{@code
 * try (Node node = Node.start(NodeSettings.named("a").with("tcp", "port", "7800"))) {
 *     Group group = node.join(GroupSettings.named("orders").seeds("127.0.0.1:7800", "127.0.0.1:7801"));
 *     group.joined().join();
 *     group.submit(ByteBuffer.wrap(bytes)).join();
 * }
 * }</pre>
 */
@ProviderType
public interface Node extends AutoCloseable {

    /** The node's stable name. */
    String name();

    /**
     * Joins a group, which it finds through the seeds. The node bootstraps the group if there are no seeds, or if it is
     * the first seed and has established that none of the other seeds is in the group. Returns immediately; see
     * {@link Group#joined()}.
     *
     * @param models the caller's own models for this group, in addition to those that are installed; every member of a
     *     group must have the same models
     * @throws IllegalArgumentException for an unknown or invalid setting of the group, or of its transport, which opens
     *     with the first group that uses it. The message names the most similar known setting
     * @throws java.io.UncheckedIOException if the transport can't open its port, or if other machines can reach it and
     *     the node can't write to its data directory
     * @throws IllegalStateException if the node has already joined a group of this name
     */
    Group join(GroupSettings settings, ModelFactory... models);

    /** The groups that this node has joined. */
    Collection<Group> groups();

    /** Returns this node's group with the given name, if any. */
    Optional<Group> group(String name);

    /**
     * {@linkplain Group#leave Leaves} all groups gracefully, and then closes transports and threads. With the default
     * settings, closing takes at most 11 seconds, and up to five minutes more while it saves the state of a group in
     * memory. If called from a group's callback, it returns immediately, and the node closes after the callback.
     *
     * @throws java.io.UncheckedIOException if a state can't be saved. The node keeps trying for some minutes, and
     *     closes afterwards
     */
    @Override
    void close();

    /**
     * Starts a node in a plain JVM, with the modules on the class path. By default, a
     * {@linkplain NodeSettings#shutdownHook(boolean) shutdown hook} closes it.
     *
     * @throws IllegalStateException if there is no host on the class path
     * @throws IllegalArgumentException if a name is invalid; the settings of transports are checked by {@link #join}
     */
    static Node start(NodeSettings settings) {
        return ServiceLoader.load(NodeFactory.class, Node.class.getClassLoader())
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException(
                                "no Consort host found: add org.consort:consort-host and a transport, for example org.consort:consort-tcp,"
                                        + " to the class path; in an OSGi container, use the org.consort.Group service instead"))
                .start(settings);
    }
}
