package org.consort.host.kernel.modules;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consort.host.base.network.UpdatableTransport;
import org.consort.host.base.security.GroupSecurity;
import org.consort.spi.WireVersion;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/**
 * The modules of a node, as one group sees them. A protocol that was here once always has a stand-in: its bundle may
 * vanish at any moment, even between a vote for it and its first epoch, and the group may learn of that only
 * afterwards. In a container, every missing protocol has a stand-in. Thread-safe.
 */
public final class GroupModules {

    private final ModuleRegistry registry;
    private final GroupSecurity security;
    private final Map<String, UpdatableTransport> transports = new TreeMap<>();

    /** The version of each protocol that the group may be using, by type. */
    private final Map<String, ProtocolFactory> protocols = new TreeMap<>();

    /** The wire version of each protocol that is installed, or is expected to come back. */
    private final Map<String, WireVersion> expected = new TreeMap<>();

    private final Map<String, WireVersion> givenUp = new TreeMap<>();
    private final List<ModelFactory> ownModels;

    /** @param ownModels the models that the caller of {@code join} has provided */
    public GroupModules(ModuleRegistry registry, List<ModelFactory> ownModels, GroupSecurity security) {
        this.registry = registry;
        this.security = security;
        this.ownModels = new CopyOnWriteArrayList<>(ownModels);
        registry.protocolTypes().forEach(this::adoptProtocol);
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

    /** Whether the group has used this transport, and waits for another version of it. */
    public synchronized boolean isTransportAway(String name) {
        return hasReplaceable(name) && replaceable(name).isAway();
    }

    /** The transports that the group has used at this node, with or without an installed version. */
    public synchronized List<UpdatableTransport> usedTransports() {
        return List.copyOf(transports.values());
    }

    /** The installed version of a transport; empty if there is none, or if it would expose the group. */
    public Optional<Transport> installedTransport(String name) {
        return Optional.ofNullable(registry.openTransports().get(name))
                .filter(transport -> security.exposure(name, transport).isEmpty());
    }

    /** Whether a transport still has a version that is no longer installed. */
    public boolean isOutdated(UpdatableTransport transport) {
        return !transport.isAway() && !transport.isOf(registry.openTransports().get(transport.name()));
    }

    /** The preferred version of each installed model, by name. */
    public SortedMap<String, ModelFactory> installedModels() {
        SortedMap<String, ModelFactory> all = new TreeMap<>();
        ownModels.forEach(factory -> all.put(factory.name(), factory));
        registry.abstractions().forEach(factory -> all.putIfAbsent(factory.name(), factory));
        return all;
    }

    /** If the caller of {@code join} has provided this module, it no longer counts as installed. */
    public void withdraw(Object module) {
        ownModels.removeIf(own -> own == module);
    }

    /** The protocol of this type if the group can use it now, or else its stand-in. */
    public synchronized Optional<ProtocolFactory> protocol(String type) {
        WireVersion wire = expected.getOrDefault(type, givenUp.get(type));
        if (wire == null && !registry.isDynamic()) {
            return Optional.empty();
        }
        return usable(type)
                .or(() -> Optional.of(
                        new ProtocolStandIn(type, Objects.requireNonNullElse(wire, ProtocolStandIn.UNKNOWN))));
    }

    private Optional<ProtocolFactory> usable(String type) {
        return registry.protocol(type).filter(preferred -> preferred == protocols.get(type));
    }

    /** The types of the protocols that are installed now, or are expected to come back; sorted. */
    public synchronized List<String> protocolTypes() {
        return List.copyOf(expected.keySet());
    }

    /** The types of the protocols that are installed now; sorted. */
    public List<String> installedProtocolTypes() {
        return registry.protocolTypes();
    }

    /** Forgets and returns the versions that were removed, or have a higher version beside them. */
    public synchronized List<ProtocolFactory> takeOutdatedProtocols() {
        List<ProtocolFactory> outdated =
                protocols.values().stream().filter(each -> isAway(each.type())).toList();
        outdated.forEach(each -> protocols.remove(each.type()));
        return outdated;
    }

    /** Lets the group use the preferred version of a protocol. Returns false if the group still has some version. */
    public synchronized boolean adoptProtocol(String type) {
        Optional<ProtocolFactory> next = registry.protocol(type).filter(any -> !protocols.containsKey(type));
        next.ifPresent(factory -> {
            protocols.put(type, factory);
            expected.put(type, factory.wire());
            givenUp.remove(type);
        });
        return next.isPresent();
    }

    /** No other version of this type is expected any more, unless the group has one already. */
    public synchronized void giveUp(String type) {
        if (!protocols.containsKey(type) && expected.containsKey(type)) {
            givenUp.put(type, expected.remove(type));
        }
    }

    /** Whether the group can't use this protocol now. */
    public synchronized boolean isAway(String type) {
        return usable(type).isEmpty();
    }

    /** Whether this type is missing and not expected to come back. */
    public synchronized boolean isGivenUp(String type) {
        return !expected.containsKey(type);
    }
}
