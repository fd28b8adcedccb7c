package org.consort.host.kernel.modules;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.host.base.network.UpdatableTransport;
import org.consort.host.base.security.GroupSecurity;
import org.consort.spi.WireVersion;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/**
 * One group's transports, its models until they are created, and all protocols of the node. A protocol that was here
 * once always has a stand-in: its bundle may vanish at any moment, even between a vote for it and its first epoch, and
 * the group may learn of that only afterwards. Thread-safe.
 */
public final class GroupModules {

    private final ModuleRegistry registry;
    private final GroupSecurity security;
    private final Map<String, WireVersion> seen = new ConcurrentHashMap<>();
    private final Set<String> givenUp = ConcurrentHashMap.newKeySet();
    private final Map<String, UpdatableTransport> transports = new TreeMap<>();
    private List<ModelFactory> abstractions;

    public GroupModules(ModuleRegistry registry, List<ModelFactory> abstractions, GroupSecurity security) {
        this.registry = registry;
        this.security = security;
        this.abstractions = abstractions;
    }

    /**
     * The transport of this name, under the group's security. Opens the transport if it is not open yet, which may take
     * a while.
     *
     * @throws IllegalArgumentException if there is no such transport, with a list of the available ones; or if it would
     *     expose the group
     * @throws java.io.UncheckedIOException if it cannot open
     */
    public UpdatableTransport transport(String name) {
        Transport transport =
                registry.hasTransport(name) || !hasReplaceable(name) ? registry.transport(name) : replaceable(name);
        security.refusal(name, transport).ifPresent(why -> {
            throw new IllegalArgumentException(why);
        });

        return replaceable(name, transport);
    }

    private synchronized UpdatableTransport replaceable(String name, Transport transport) {
        return transports.computeIfAbsent(name, unknown -> new UpdatableTransport(name, transport, security));
    }

    private synchronized boolean hasReplaceable(String name) {
        return transports.containsKey(name);
    }

    private synchronized UpdatableTransport replaceable(String name) {
        return Objects.requireNonNull(transports.get(name));
    }

    /**
     * Whether this node's configuration has the transport of this name. Only such a transport is opened when another
     * node asks for it.
     */
    public boolean hasTransport(String name) {
        return registry.hasTransport(name) || hasReplaceable(name);
    }

    /** The transports that the group has used at this node, and the open transports on which it may answer. */
    public synchronized Map<String, Transport> openTransports() {
        Map<String, Transport> open = new TreeMap<>(transports);
        registry.openTransports().forEach((name, transport) -> {
            if (security.exposure(name, transport).isEmpty()) {
                open.put(name, replaceable(name, transport));
            }
        });
        return open;
    }

    /** The replaceable transport that this transport is behind now. */
    public synchronized Optional<UpdatableTransport> transportOf(Transport transport) {
        return transports.values().stream().filter(each -> each.isOf(transport)).findFirst();
    }

    /** The replaceable transport that waits for this version; empty if this version would expose the group. */
    public synchronized Optional<UpdatableTransport> transportFor(Transport next) {
        Map<String, Transport> present = registry.openTransports();
        return transports.entrySet().stream()
                .filter(each -> each.getValue().isAway() && present.get(each.getKey()) == next)
                .filter(each -> security.exposure(each.getKey(), next).isEmpty())
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /**
     * The models that this group has, sorted by name. They are returned only once, so that nothing here refers to a
     * version that is removed later.
     */
    public synchronized List<ModelFactory> takeAbstractions() {
        List<ModelFactory> all = abstractions;
        abstractions = List.of();
        return all;
    }

    /** The protocol of this type, if it is installed now; a stand-in if it was. */
    public Optional<ProtocolFactory> protocol(String type) {
        Optional<ProtocolFactory> present = registry.protocol(type);
        present.ifPresent(this::remember);
        return present.isPresent()
                ? present
                : Optional.ofNullable(seen.get(type)).map(wire -> new ProtocolStandIn(type, wire));
    }

    /** The types of the protocols that are installed now, or are expected to come back; sorted. */
    public List<String> protocolTypes() {
        Set<String> all = new TreeSet<>(seen.keySet());
        all.removeAll(givenUp);
        all.addAll(registry.protocolTypes());
        return List.copyOf(all);
    }

    /** This version is being removed: from now on, a stand-in takes the place of its type. */
    public void remember(ProtocolFactory version) {
        seen.put(version.type(), version.wire());
        givenUp.remove(version.type());
    }

    /** No other version of this type is expected any more. */
    public void giveUp(String type) {
        givenUp.add(type);
    }

    /** Whether a stand-in currently replaces this type. */
    public boolean isAway(String type) {
        return seen.containsKey(type) && registry.protocol(type).isEmpty();
    }

    /** Whether this type is missing and not expected to come back. */
    public boolean isGivenUp(String type) {
        return givenUp.contains(type) && registry.protocol(type).isEmpty();
    }
}
