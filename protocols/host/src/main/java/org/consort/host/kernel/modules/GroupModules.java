package org.consort.host.kernel.modules;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.consort.host.base.network.UpdatableTransport;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.spi.WireVersion;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/**
 * Gives one group access to the node's protocols, models and transports, and tracks which versions the group uses. A
 * protocol that was ever installed always resolves at least to a stand-in: its bundle may vanish at any moment, even
 * between a vote for it and its first epoch, and the group may learn of that only afterwards. In a container, every
 * missing protocol has a stand-in. Thread-safe.
 */
public final class GroupModules {

    private final WorkingModules registry;
    private final GroupSecurity security;
    private final Map<String, UpdatableTransport> transports = new TreeMap<>();

    /** The version of each protocol that the group may be using, by type. */
    private final Map<String, ProtocolFactory> protocols = new TreeMap<>();

    /** The wire version of each protocol that is installed, or is expected to come back. */
    private final Map<String, WireVersion> expected = new TreeMap<>();

    private final Map<String, WireVersion> givenUp = new TreeMap<>();
    private final List<ModelFactory> ownModels;

    private volatile Runnable onRejection = () -> {};

    /** @param ownModels the models that the caller of {@code join} has provided */
    public GroupModules(WorkingModules registry, List<ModelFactory> ownModels, GroupSecurity security) {
        this.registry = registry;
        this.security = security;
        this.ownModels = new CopyOnWriteArrayList<>(ownModels);
        registry.protocolTypes().forEach(this::adoptProtocol);
    }

    /**
     * Sets the action that switches the group to other versions after a {@linkplain #reject rejection}. It may be
     * called on any thread, and must not block.
     */
    public void onRejection(Runnable action) {
        onRejection = action;
    }

    /**
     * Records that a version of a module has failed in this group. It stays rejected until its bundle is started again.
     *
     * @return true if another version is going to replace it
     */
    public boolean reject(Object module, String why) {
        boolean isNew = !registry.isRejected(module);
        registry.reject(module, why);
        boolean hasFallback = registry.hasFallback(module);
        // The other version of a transport may be installed, but closed, because it needs the same port.
        if (isNew && (hasFallback || module instanceof Transport)) {
            onRejection.run();
        }
        return hasFallback;
    }

    /** Rejects a version only if another one can replace it, and returns true in that case. */
    public boolean rejectIfReplaceable(Object module, String why) {
        return registry.hasFallback(module) && reject(module, why);
    }

    /** Rejects the model or protocol whose wire version this refusal is about, if another version can replace it. */
    public void rejectIfIncompatible(String refusal) {
        Map<ModuleVersion, Object> inUse = new LinkedHashMap<>();
        installedModels().forEach((name, model) -> inUse.put(new ModuleVersion(name, model.wire()), model));
        registry.protocols().forEach(each -> inUse.putIfAbsent(new ModuleVersion(each.type(), each.wire()), each));
        inUse.forEach((version, module) -> {
            if (version.isMismatchedIn(refusal)) {
                rejectIfReplaceable(module, refusal);
            }
        });
    }

    /** Lets a version count as working again, unless another one is replacing it. */
    public void forgetRejection(Object module) {
        if (registry.isRejected(module) && !registry.hasFallback(module)) {
            registry.forget(module);
        }
    }

    public boolean isRejected(Object module) {
        return registry.isRejected(module);
    }

    /** Returns true if this version is rejected, and another one can replace it. */
    public boolean isBeingReplaced(Object module) {
        return registry.isRejected(module) && registry.hasFallback(module);
    }

    /** See {@link WorkingModules#useFirstThatWorks}. */
    public void useFirstThatWorks(ModelFactory preferred, Consumer<ModelFactory> use) {
        registry.useFirstThatWorks(preferred, use);
    }

    /**
     * Returns the transport with the given name, wrapped with the group's security. Opens the transport if it is not
     * open yet, which may take a while.
     *
     * @throws IllegalArgumentException if there is no such transport, with a list of the available transports; or if
     *     the transport would expose the group without protection
     * @throws java.io.UncheckedIOException if the transport can't be opened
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

    /** See {@link Transport#givesCrashEvidence}. Returns false for a transport that the group has not used. */
    public synchronized boolean givesCrashEvidence(String name) {
        return hasReplaceable(name) && replaceable(name).givesCrashEvidence();
    }

    /**
     * Returns true if this node is configured with a transport of the given name. Only such a transport is opened at
     * another node's request.
     */
    public boolean hasTransport(String name) {
        return registry.hasTransport(name) || hasReplaceable(name);
    }

    /**
     * Returns the transports that the group has used at this node, and the other open transports on which it may safely
     * answer.
     */
    public synchronized Map<String, Transport> openTransports() {
        Map<String, Transport> open = new TreeMap<>(transports);
        registry.openTransports().forEach((name, transport) -> {
            if (security.exposure(name, transport).isEmpty()) {
                open.put(name, replaceable(name, transport));
            }
        });
        return open;
    }

    /** Returns true if the group has used the given transport, and is waiting for a new version of it. */
    public synchronized boolean isTransportAway(String name) {
        return hasReplaceable(name) && replaceable(name).isAway();
    }

    /**
     * Returns the transports that the group has used at this node, whether or not a version of them is installed now.
     */
    public synchronized List<UpdatableTransport> usedTransports() {
        return List.copyOf(transports.values());
    }

    /**
     * Returns the installed version of a transport, or empty if there is none or it would expose the group without
     * protection.
     */
    public Optional<Transport> installedTransport(String name) {
        return Optional.ofNullable(registry.openTransports().get(name))
                .filter(transport -> security.exposure(name, transport).isEmpty());
    }

    /** Returns the node's open transports themselves, in the order of their names. */
    public Collection<Transport> nodeTransports() {
        return new TreeMap<>(registry.openTransports()).values();
    }

    /** Returns true if the given transport still uses a version that is no longer installed. */
    public boolean isOutdated(UpdatableTransport transport) {
        return !transport.isAway() && !transport.isOf(registry.openTransports().get(transport.name()));
    }

    /** Returns the preferred version of each installed model, by name. */
    public SortedMap<String, ModelFactory> installedModels() {
        SortedMap<String, ModelFactory> all = new TreeMap<>();
        ownModels.forEach(factory -> all.put(factory.name(), factory));
        registry.abstractions().forEach(factory -> all.putIfAbsent(factory.name(), factory));
        return all;
    }

    /** Stops counting the given module as installed, if it is a model that the caller of {@code join} has provided. */
    public void withdraw(Object module) {
        ownModels.removeIf(own -> own == module);
    }

    /**
     * Returns the protocol of the given type if the group can use it now, and otherwise a stand-in for it. Returns
     * empty if the type is unknown and can't be installed later.
     */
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

    /** Returns the sorted types of the protocols that are installed now, or are expected to be installed again. */
    public synchronized List<String> protocolTypes() {
        return List.copyOf(expected.keySet());
    }

    /** Returns the sorted types of the protocols that are installed now. */
    public List<String> installedProtocolTypes() {
        return registry.protocolTypes();
    }

    /**
     * Removes and returns the protocol versions in use that were uninstalled, or are superseded by a higher installed
     * version.
     */
    public synchronized List<ProtocolFactory> takeOutdatedProtocols() {
        List<ProtocolFactory> outdated =
                protocols.values().stream().filter(each -> isAway(each.type())).toList();
        outdated.forEach(each -> protocols.remove(each.type()));
        return outdated;
    }

    /**
     * Lets the group use the preferred version of a protocol. Returns false if the group still holds a version of it,
     * or none is installed.
     */
    public synchronized boolean adoptProtocol(String type) {
        Optional<ProtocolFactory> next = registry.protocol(type).filter(any -> !protocols.containsKey(type));
        next.ifPresent(factory -> {
            protocols.put(type, factory);
            expected.put(type, factory.wire());
            givenUp.remove(type);
        });
        return next.isPresent();
    }

    /** Stops expecting a new version of the given protocol, unless the group already has one. */
    public synchronized void giveUp(String type) {
        if (!protocols.containsKey(type) && expected.containsKey(type)) {
            givenUp.put(type, expected.remove(type));
        }
    }

    /** Returns true if the group can't use the given protocol now. */
    public synchronized boolean isAway(String type) {
        return usable(type).isEmpty();
    }

    /** Returns true if the given protocol is missing, and is not expected to be installed again. */
    public synchronized boolean isGivenUp(String type) {
        return !expected.containsKey(type);
    }
}
