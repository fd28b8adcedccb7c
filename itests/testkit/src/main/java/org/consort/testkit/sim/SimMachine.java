package org.consort.testkit.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.NodeSettings;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.Disk;
import org.consort.host.durable.storage.LogFiles;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/**
 * A machine of a {@link SimSite}. It has a disk, and may run a container with one node in one group. The methods that
 * take time return at once. Their futures never complete if the process dies first.
 */
public final class SimMachine {
    private final String name;
    private final SimContext context;
    private final SimDisk disk;
    private final List<ProtocolFactory> protocols;
    private final List<ModelFactory> models;
    private Optional<SimProcess> process = Optional.empty();
    private Optional<Container> container = Optional.empty();

    SimMachine(
            String name, SimContext context, SimDisk disk, List<ProtocolFactory> protocols, List<ModelFactory> models) {
        this.name = name;
        this.context = context;
        this.disk = disk;
        this.protocols = protocols;
        this.models = models;
    }

    /** The name of its node. */
    public String name() {
        return name;
    }

    /** Its entry in the setting {@code seeds}. */
    public String address() {
        return SimContext.address(SimTransport.TYPE, name);
    }

    /** The directory that has its rescue files. */
    public Path dataDirectory() {
        return disk.directory();
    }

    /** Whether it has a process. */
    public boolean runs() {
        return process.isPresent();
    }

    /** Empty unless the host's bundle is running. */
    public Optional<Group> group() {
        return container.map(running -> running.group);
    }

    /** Runs a task in the process, if there is one. */
    public void execute(Runnable task) {
        container.ifPresent(running -> running.thread.post(task));
    }

    /** Starts a process, unless one runs. The transport in the settings is replaced. */
    public void start(GroupSettings settings) {
        if (process.isEmpty()) {
            process = Optional.of(new SimProcess(context, name));
            container = Optional.of(new Container(process.get(), settings));
        }
    }

    /** Leaves the group, and then ends the process. */
    public CompletableFuture<Void> stop() {
        return inContainer(running -> running.group.leave().thenRun(() -> kill(false)));
    }

    /**
     * Ends the process at once. Without power, the machine stays silent until it is started, and the disk loses what is
     * not stable.
     */
    public void kill(boolean losesPower) {
        process.ifPresent(running -> running.kill(!losesPower));
        process = Optional.empty();
        container = Optional.empty();
        if (losesPower) {
            disk.losePower();
        }
    }

    /** Stops all threads for a time. */
    public void pause(long millis) {
        process.ifPresent(running -> running.pause(millis * VirtualClock.MILLI));
    }

    /** From now on, each operation on the log takes this much longer. */
    public void slowDisk(long millis) {
        disk.slow(millis * VirtualClock.MILLI);
    }

    /** Blocks the group's callback thread for a time. */
    public void blockCallbacks(long millis) {
        container.ifPresent(running -> running.environment.blockCallbacks(millis * VirtualClock.MILLI));
    }

    /** Updates one bundle in place. The new version starts this long after the old one has stopped. */
    public CompletableFuture<Void> update(Fault.Part part, long awayMillis) {
        return inContainer(running -> {
            Object module = running.pick(part);
            return running.remove(module)
                    .thenCompose(removed -> running.after(awayMillis))
                    .thenCompose(due -> running.add(module));
        });
    }

    /**
     * Restarts the host's bundle, as the refresh of a bundle that it depends on does.
     *
     * @param first the bundles that are stopped before the host's, in this order
     */
    public CompletableFuture<Void> refresh(List<Fault.Part> first, long awayMillis, Supplier<GroupSettings> settings) {
        return inContainer(running -> {
            CompletableFuture<Void> removed = CompletableFuture.completedFuture(null);
            for (Fault.Part part : first) {
                removed = removed.thenCompose(before -> running.remove(running.pick(part)));
            }
            return removed.thenCompose(all -> ConsortNode.suspend(running.group))
                    .thenCompose(left -> {
                        container = Optional.empty();
                        running.close();
                        running.owner.listen(false);
                        return running.after(awayMillis);
                    })
                    .thenRun(() -> container = Optional.of(new Container(running.owner, settings.get())));
        });
    }

    /** Lets the group's folder be neither listed nor written, or repairs it. */
    public void breakDisk(boolean isBroken) {
        disk.full(isBroken);
        disk.unreadable(isBroken);
    }

    /** Moves the group's folder away. No process may run. */
    public void moveLogAway() {
        disk.wipe();
    }

    /** Does what {@code consort restore} does. */
    public void restore(byte[] backup) {
        try (Disk.Appender file = disk.create(LogFiles.BACKUP)) {
            file.write(ByteBuffer.wrap(backup));
            file.force();
            disk.forceNames();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private CompletableFuture<Void> inContainer(Function<Container, CompletableFuture<Void>> action) {
        return container
                .map(running -> running.after(0).thenCompose(now -> action.apply(running)))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /**
     * The host and the modules, from the start of the host's bundle to its stop. One factory serves as all versions of
     * a module.
     */
    private final class Container implements ModuleRegistry {
        final SimProcess owner;
        final SimThread thread;
        final SimEnvironment environment;
        final Group group;
        private final Transport transport;
        private final List<Object> away = new ArrayList<>();

        Container(SimProcess owner, GroupSettings settings) {
            this.owner = owner;
            this.thread = owner.simThread(() -> {});
            this.transport = new SimTransport(owner, SimTransport.TYPE);
            this.environment = new SimEnvironment(owner, disk, MemoryShare.NOMINAL_HEAP_BYTES);
            owner.listen(true);
            owner.setClosingTransport(false);
            this.group = ConsortNode.open(NodeSettings.named(name), this, environment)
                    .join(settings.transport(SimTransport.TYPE));
        }

        CompletableFuture<Void> after(long millis) {
            CompletableFuture<Void> due = new CompletableFuture<>();
            thread.postAfter(millis * VirtualClock.MILLI, () -> due.complete(null));
            return due;
        }

        Object pick(Fault.Part part) {
            return switch (part) {
                case MODEL -> context.random.pick(abstractions());
                case PROTOCOL -> protocol(group.stack().protocol()).orElseThrow();
                case TRANSPORT -> transport;
            };
        }

        CompletableFuture<Void> remove(Object module) {
            away.add(module);
            if (module == transport) {
                owner.setClosingTransport(true);
            }
            return ConsortNode.moduleRemoving(group, module).thenCompose(isInPlace -> {
                requireInPlace(isInPlace, module);
                if (module == transport) {
                    owner.listen(false);
                }
                return after(0);
            });
        }

        CompletableFuture<Void> add(Object module) {
            away.remove(module);
            if (module == transport) {
                owner.listen(true);
                owner.setClosingTransport(false);
            }
            return ConsortNode.moduleAdded(group, module).thenAccept(isInPlace -> requireInPlace(isInPlace, module));
        }

        private void requireInPlace(boolean isInPlace, Object module) {
            if (!isInPlace) {
                throw new IllegalStateException(name + " can't update " + module + " in place");
            }
        }

        @Override
        public Transport transport(String type) {
            return transport;
        }

        @Override
        public boolean hasTransport(String type) {
            return type.equals(SimTransport.TYPE);
        }

        @Override
        public Map<String, Transport> openTransports() {
            return Map.of(SimTransport.TYPE, transport);
        }

        @Override
        public List<ProtocolFactory> protocols() {
            return protocols.stream().filter(each -> !away.contains(each)).toList();
        }

        @Override
        public List<ModelFactory> abstractions() {
            return models.stream().filter(each -> !away.contains(each)).toList();
        }

        @Override
        public void close() {
            transport.close();
        }
    }
}
