package org.consort.spi;

import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.Provisional;
import org.osgi.annotation.versioning.ProviderType;

/** Creates nodes in a plain JVM. Implemented by the host, and found by {@link java.util.ServiceLoader}. */
@ProviderType
@Provisional
public interface NodeFactory {

    /** Starts a node. See {@link Node#start}. */
    Node start(NodeSettings settings);
}
