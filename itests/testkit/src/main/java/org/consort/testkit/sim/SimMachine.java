package org.consort.testkit.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.NodeSettings;
import org.consort.host.ConsortNode;
import org.consort.host.base.runtime.Disk;
import org.consort.host.durable.storage.LogFiles;
import org.consort.spi.MemoryShare;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * A machine of a {@link SimSite}. It has a disk, and may run a container with one node in one group. Methods that take
 * simulated time return a future at once. That future never completes if the process dies first.
 */
public final class SimMachine {

    /** Names a model, protocol or transport, without a version. */
    public record Module(Fault.Part part, String name) {}

    private static final Module TRANSPORT = new Module(Fault.Part.TRANSPORT, SimTransport.TYPE);

    private final String name;
    private final SimContext context;
    private final SimDisk disk;
    private final Map<Module, Function<SimProcess, Object>> factories = new LinkedHashMap<>();
    private final Set<Module> missingProtocols = new HashSet<>();
    private final List<SimBundles.Bundle> stopped = new ArrayList<>();
    private Optional<SimProcess> process = Optional.empty();
    private Optional<Container> container = Optional.empty();

    SimMachine(
            String name, SimContext context, SimDisk disk, List<ProtocolFactory> protocols, List<ModelFactory> models) {
        this.name = name;
        this.context = context;
        this.disk = disk;
        protocols.forEach(each -> factories.put(new Module(Fault.Part.PROTOCOL, each.type()), owner -> each));
        models.forEach(each -> factories.put(new Module(Fault.Part.MODEL, each.name()), owner -> each));
        factories.put(TRANSPORT, owner -> new SimTransport(owner, SimTransport.TYPE));
    }

    /** Returns the name of this machine's node. */
    public String name() {
        return name;
    }

    /** Returns this machine's address, as it appears in the setting {@code seeds}. */
    public String address() {
        return SimContext.address(SimTransport.TYPE, name);
    }

    /** Returns the node's data directory, which contains its rescue files. */
    public Path dataDirectory() {
        return disk.directory();
    }

    /** Returns true if a process is running on this machine. */
    public boolean runs() {
        return process.isPresent();
    }

    /** Returns the node's group, or empty if the host's bundle is not running. */
    public Optional<Group> group() {
        return container.map(running -> running.group);
    }

    /** Runs a task in the process, if there is one. */
    public void execute(Runnable task) {
        container.ifPresent(running -> running.thread.post(task));
    }

    /**
     * Starts a process with a container that joins the group, unless a process is already running. The simulated
     * transport replaces the transport in the settings.
     */
    public void start(GroupSettings settings) {
        if (process.isEmpty()) {
            process = Optional.of(new SimProcess(context, name));
            container = Optional.of(new Container(process.get(), settings));
        }
    }

    /**
     * Starts a process without a container.
     *
     * @throws IllegalStateException if a process is already running
     */
    public SimJvm launch(SimJvm.Options options) {
        if (process.isPresent()) {
            throw new IllegalStateException("a process already runs on " + name);
        }
        process = Optional.of(new SimProcess(context, name));
        return new SimJvm(process.get(), disk, options);
    }

    /** Leaves the group, and ends the process when the state of a group in memory is saved or given up. */
    public CompletableFuture<Void> stop() {
        return inContainer(running -> {
            Group group = running.group;
            return group.leave()
                    .exceptionallyCompose(isUnsaved -> ConsortNode.saved(group))
                    .handle((left, isGivenUp) -> {
                        kill(false);
                        return null;
                    });
        });
    }

    /**
     * Kills the process at once. If the machine also loses power, it stays silent until it is started again, and the
     * disk may lose data that was not synced.
     */
    public void kill(boolean losesPower) {
        process.ifPresent(running -> running.kill(!losesPower));
        process = Optional.empty();
        container = Optional.empty();
        if (losesPower) {
            disk.losePower();
        }
    }

    /** Ends the process without closing its connections, so that its peers still see them as open. */
    public void vanish() {
        pause(TimeUnit.DAYS.toMillis(1));
        process = Optional.empty();
        container = Optional.empty();
    }

    /** Resumes this machine's process now, if it is paused or slowed down. */
    public void resume() {
        process.ifPresent(SimProcess::restoreSpeed);
    }

    /** Pauses all threads of the process for the given time. */
    public void pause(long millis) {
        process.ifPresent(running -> running.pause(millis * VirtualClock.MILLI));
    }

    /** Makes each operation on the log take this much longer from now on. */
    public void slowDisk(long millis) {
        disk.slow(millis * VirtualClock.MILLI);
    }

    /** Blocks the group's callback thread for a time. */
    public void blockCallbacks(long millis) {
        container.ifPresent(running -> running.environment.blockCallbacks(millis * VirtualClock.MILLI));
    }

    /** Updates one bundle in place. The new version starts {@code awayMillis} after the old version has stopped. */
    public CompletableFuture<Void> update(Fault.Part part, long awayMillis) {
        return inContainer(running -> {
            Module module = running.pick(part);
            return running.stop(module, 1)
                    .thenCompose(removed -> running.after(awayMillis))
                    .thenCompose(due -> running.start(module, 1, false));
        });
    }

    /** All modules that can be installed. A machine begins with version 1 of each. */
    public List<Module> modules() {
        return List.copyOf(factories.keySet());
    }

    /** Returns the active versions of a module, highest first. The list is empty if the host is not running. */
    public List<Integer> versions(Module module) {
        return container.stream()
                .flatMap(running -> running.bundles.versions(module).stream())
                .map(bundle -> bundle.version)
                .toList();
    }

    /** Starts a version of a module beside its other versions. Does nothing if that version is active. */
    public CompletableFuture<Void> install(Module module, int version) {
        return inContainer(running -> running.start(module, version, true));
    }

    /**
     * Stops a version of a module. Does nothing if that version is not active. A protocol whose last version was
     * stopped is still missing after the process restarts; every other module is reset to version 1 by a restart.
     */
    public CompletableFuture<Void> uninstall(Module module, int version) {
        return inContainer(running -> {
            if (module.part == Fault.Part.PROTOCOL && versions(module).equals(List.of(version))) {
                missingProtocols.add(module);
            }
            return running.stop(module, version);
        });
    }

    /** Returns true if the host has called the highest active version of a model or protocol. */
    public boolean usesHighestVersion(Module module) {
        return container.stream()
                .flatMap(running -> running.bundles.versions(module).stream())
                .limit(1)
                .anyMatch(bundle -> bundle.isUsed);
    }

    /** The modules whose code was called after their bundle had stopped. */
    public List<Module> usedAfterStop() {
        return stopped.stream()
                .filter(bundle -> bundle.isUsedAfterStop)
                .map(bundle -> bundle.module)
                .toList();
    }

    /**
     * Restarts the host's bundle, as happens when a bundle that the host depends on is refreshed.
     *
     * @param first the bundles that are stopped before the host's bundle, in this order
     */
    public CompletableFuture<Void> refresh(List<Fault.Part> first, long awayMillis, Supplier<GroupSettings> settings) {
        return inContainer(running -> {
            CompletableFuture<Void> removed = CompletableFuture.completedFuture(null);
            for (Fault.Part part : first) {
                removed = removed.thenCompose(before -> running.stop(running.pick(part), 1));
            }
            return removed.thenCompose(all -> ConsortNode.suspend(running.group))
                    .thenCompose(left -> {
                        container = Optional.empty();
                        running.owner.channels().forEach(SimChannel::close);
                        running.owner.listen(false);
                        return running.after(awayMillis);
                    })
                    .thenRun(() -> container = Optional.of(new Container(running.owner, settings.get())));
        });
    }

    /**
     * Makes listing and writing the group's folder fail if {@code isBroken} is true, and repairs the folder otherwise.
     */
    public void breakDisk(boolean isBroken) {
        disk.full(isBroken);
        disk.unreadable(isBroken);
    }

    /** Makes writes to the group's folder fail for lack of space, or succeed again. */
    public void fillDisk(boolean isFull) {
        disk.full(isFull);
    }

    /** Returns the simulated disk that holds the group's files on this machine. */
    public Disk disk() {
        return disk;
    }

    /** Simulates another process that acquires or releases the lock on the group's folder. */
    public void lockDisk(boolean isLocked) {
        disk.lock(isLocked);
    }

    /** Replaces the group's folder with a copy of the folder on another machine. */
    public void copyDisk(SimMachine origin) {
        disk.copy(origin.disk);
    }

    /** Removes the group's folder, as if an operator had moved it away. No process may be running. */
    public void moveLogAway() {
        disk.wipe();
    }

    /** Places a backup in the group's folder, as {@code consort restore} does. */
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
     * A simulated container with the host and the modules. It exists from the start of the host's bundle until that
     * bundle stops.
     */
    private final class Container {
        final SimProcess owner;
        final SimThread thread;
        final SimEnvironment environment;
        final SimBundles bundles = new SimBundles();
        private final Supplier<Group> join;
        Group group;

        Container(SimProcess owner, GroupSettings settings) {
            this.owner = owner;
            this.thread = owner.simThread(() -> {});
            this.environment = new SimEnvironment(owner, disk, MemoryShare.NOMINAL_HEAP_BYTES);
            factories.forEach((module, factory) -> {
                if (!missingProtocols.contains(module)) {
                    bundles.start(module, 1, factory.apply(owner), false);
                }
            });
            owner.listen(true);
            owner.setClosingTransport(false);
            ConsortNode node = ConsortNode.open(NodeSettings.named(name), bundles, environment);
            this.join = () -> node.joinWithAnyProtocol(settings.transport(SimTransport.TYPE), true);
            this.group = join.get();
        }

        CompletableFuture<Void> after(long millis) {
            CompletableFuture<Void> due = new CompletableFuture<>();
            thread.postAfter(millis * VirtualClock.MILLI, () -> due.complete(null));
            return due;
        }

        Module pick(Fault.Part part) {
            return switch (part) {
                case MODEL ->
                    context.random.pick(modules().stream()
                            .filter(module -> module.part == part
                                    && !bundles.versions(module).isEmpty())
                            .toList());
                case PROTOCOL -> new Module(part, group.stack().protocol());
                case TRANSPORT -> TRANSPORT;
            };
        }

        private Optional<SimBundles.Bundle> find(Module module, int version) {
            return bundles.versions(module).stream()
                    .filter(bundle -> bundle.version == version)
                    .findFirst();
        }

        CompletableFuture<Void> stop(Module module, int version) {
            SimBundles.Bundle bundle = find(module, version).orElse(null);
            if (bundle == null) {
                return after(0);
            }
            bundles.remove(bundle);
            owner.setClosingTransport(bundles.versions(TRANSPORT).isEmpty());
            return ConsortNode.releaseModule(group, bundle.service).thenCompose(isInPlace -> {
                requireInPlace(isInPlace, module);
                bundle.isStopped = true;
                stopped.add(bundle);
                if (module.equals(TRANSPORT) && bundles.versions(module).isEmpty()) {
                    owner.listen(false);
                }
                ConsortNode.reconcileModules(group);
                return after(0);
            });
        }

        CompletableFuture<Void> start(Module module, int version, boolean isWatched) {
            if (find(module, version).isPresent()) {
                return after(0);
            }
            missingProtocols.remove(module);
            if (module.equals(TRANSPORT) && bundles.versions(module).isEmpty()) {
                owner.listen(true);
                owner.setClosingTransport(false);
            }
            bundles.start(
                    module,
                    version,
                    Objects.requireNonNull(factories.get(module)).apply(owner),
                    isWatched);
            // Like a real container, rejoin if the node stopped because its log needed a missing model, and that model
            // is now installed.
            if (group.state() == Group.State.LEFT
                    && !bundles.versions(TRANSPORT).isEmpty()
                    && ConsortNode.missingModel(group)
                            .filter(model -> !bundles.versions(new Module(Fault.Part.MODEL, model))
                                    .isEmpty())
                            .isPresent()) {
                group = join.get();
            }
            return ConsortNode.reconcileModules(group).thenAccept(isInPlace -> requireInPlace(isInPlace, module));
        }

        private void requireInPlace(boolean isInPlace, Module module) {
            if (!isInPlace) {
                throw new IllegalStateException(name + " can't update " + module + " in place");
            }
        }
    }
}
