package org.consort.node;

import java.util.Collection;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.spi.model.ModelFactory;

/** The node as one bundle sees it: its groups are that bundle's {@linkplain BundleClients facades}. */
record NodeService(Node node, UnaryOperator<Group> facade) implements Node {

    @Override
    public String name() {
        return node.name();
    }

    @Override
    public Group join(GroupSettings settings, ModelFactory... abstractions) {
        return facade.apply(node.join(settings, abstractions));
    }

    @Override
    public Collection<Group> groups() {
        return node.groups().stream().map(facade).toList();
    }

    @Override
    public Optional<Group> group(String name) {
        return node.group(name).map(facade);
    }

    @Override
    public void close() {
        node.close();
    }
}
