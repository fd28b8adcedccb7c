package org.consort.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.ProtocolStack;
import org.consort.VersionLevel;
import org.consort.host.admission.policy.MemberEnd;
import org.consort.host.base.metrics.GroupCounters;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.runtime.Callbacks;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.durable.backup.SavedFiles;
import org.consort.host.durable.backup.StateSaver;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.context.GroupContext.GroupExecutors;
import org.consort.host.kernel.context.GroupStatus;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.context.NodeMemory;
import org.consort.host.kernel.context.RecoveryNotes;
import org.consort.host.kernel.context.SeedSources;
import org.consort.host.kernel.epochs.StackValidator;
import org.consort.host.kernel.modules.GroupModules;
import org.consort.host.kernel.modules.HostModules;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.host.kernel.modules.StaticModuleRegistry;
import org.consort.host.kernel.modules.WorkingModules;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;

/**
 * The host's implementation of {@code Node}, and the entry point of the host. It checks the settings of each group that
 * it joins, creates a {@code HostedGroup} for it, and leaves all groups when it is closed. The groups have distinct
 * names and share the node's transports. The static methods give a container, such as the OSGi runtime, access to
 * operations on a group that are not part of the public API. Thread-safe.
 */
public final class ConsortNode implements Node {

    private static final Logger LOG = PlainTextLogger.of(ConsortNode.class);
    private static final long CLOSE_NANOS = 5_000_000_000L;
    /** How long a closing node waits for its state to be saved, for example to rescue files. */
    public static final long SAVE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final NodeSettings settings;
    private final ModuleRegistry modules;

    /** The modules as each group sees them. They outlive a leave, so that the next join avoids what has failed. */
    private final Map<String, WorkingModules> modulesByGroup = new ConcurrentHashMap<>();

    private final Environment environment;
    private final NodeMemory memory;
    private final Map<String, HostedGroup> groups = new TreeMap<>();

    /**
     * Completes when the rescue files of the groups that this node has left are written. The node waits for them when
     * it closes, because they are written on daemon threads and may be the only copies of the state.
     */
    private volatile CompletableFuture<Void> rescueFiles = CompletableFuture.completedFuture(null);

    /** The groups that this node has left, and whose rescue files are not on disk yet. */
    private final Set<HostedGroup> unsaved = ConcurrentHashMap.newKeySet();

    /** The groups whose state this node is saving at a stop, or has failed to save, by name. */
    private final Map<String, StateSaver.Progress> saving = new ConcurrentHashMap<>();

    private boolean closed;
    private volatile Optional<Thread> shutdownHook = Optional.empty();

    private ConsortNode(NodeSettings settings, ModuleRegistry modules, Environment environment) {
        this.settings = settings;
        this.modules = modules;
        this.environment = environment;
        this.memory = new NodeMemory(environment.heapBytes());
    }

    /**
     * Opens a node with these modules.
     *
     * @throws IllegalArgumentException if settings are given for a transport that is not among the modules
     */
    public static ConsortNode open(NodeSettings settings, HostModules modules, Environment environment) {
        return new ConsortNode(settings, new StaticModuleRegistry(settings, modules), environment);
    }

    /** Opens a node whose modules may be added and removed while it runs. */
    public static ConsortNode open(NodeSettings settings, ModuleRegistry modules, Environment environment) {
        return new ConsortNode(settings, modules, environment);
    }

    @Override
    public String name() {
        return settings.name();
    }

    @Override
    public Group join(GroupSettings written, ModelFactory... own) {
        GroupSettings group = written.protocol(modules.protocolType(written.protocol()));
        // Settings don't show whether the default protocol was chosen.
        boolean isProtocolNamed =
                !group.protocol().equals(GroupSettings.named(group.name()).protocol());
        return join(group, isProtocolNamed, () -> {
            GroupValidation.requireProtocol(group, modules);
            return request(group, modulesOf(group.name()), own);
        });
    }

    /**
     * Joins a group like {@link #join}, but the protocol in the settings need not be installed, because the group may
     * have changed to another protocol. Without the configured protocol, this node does not bootstrap the group. The
     * modules must be {@linkplain ModuleRegistry#isDynamic dynamic}.
     *
     * @param isProtocolNamed whether the operator has configured the protocol, so that it overrides that of a backup
     */
    public Group joinWithAnyProtocol(GroupSettings group, boolean isProtocolNamed) {
        return join(group, isProtocolNamed, () -> request(group, modulesOf(group.name())));
    }

    private Group join(GroupSettings group, boolean isProtocolNamed, Supplier<Request> checked) {
        HostedGroup hosted;
        synchronized (groups) {
            if (closed) {
                throw new IllegalStateException("node " + name() + " is closed");
            }
            // Listeners are notified of the state LEFT before the group is removed from the map, so a group in that
            // state must not prevent a new join.
            if (group(group.name())
                    .filter(known -> known.state() != Group.State.LEFT)
                    .isPresent()) {
                throw new IllegalStateException("node " + name() + " is already a member of group " + group.name());
            }
            Request request = checked.get();
            NodeMemory.GroupMemory part = memory.open();
            try {
                hosted = new HostedGroup(context(request, part), request.models(), isProtocolNamed, this::left);
            } catch (RuntimeException | Error e) {
                part.close();
                throw e;
            }
            groups.put(group.name(), hosted);
        }
        RejoinPermit.serve(hosted);
        hosted.begin();
        return hosted;
    }

    /**
     * Checks new settings for a group as {@link #join} does, without joining.
     *
     * @throws IllegalArgumentException if the settings are invalid, name a module that is not installed, or omit a
     *     model of the group
     */
    public void validate(GroupSettings next, Group group) {
        GroupValidation.requireProtocol(next, modules);
        Request request = request(next, modulesOf(next.name()).copy());
        new GroupValidation(request.checked(), request.models()).checkModels(next, group);
        for (VersionLevel used : group.status().versions()) {
            if (used.level() != VersionLevel.NONE
                    && !used.module().equals(ModuleVersion.HOST.name())
                    && request.models().stream().noneMatch(model -> model.name().equals(used.module()))) {
                throw new IllegalArgumentException("group " + next.name() + " has the model '" + used.module()
                        + "': it must be installed, and listed in 'abstractions'");
            }
        }
    }

    private WorkingModules modulesOf(String group) {
        return modules.isDynamic()
                ? modulesByGroup.computeIfAbsent(group, name -> new WorkingModules(modules))
                : new WorkingModules(modules);
    }

    /** Returns the versions of modules that have failed in the group of this name, also if it is not open now. */
    public List<WorkingModules.Rejection> rejectedModules(String group) {
        return Optional.ofNullable(modulesByGroup.get(group))
                .map(WorkingModules::rejections)
                .orElse(List.of());
    }

    private Request request(GroupSettings group, WorkingModules working, ModelFactory... own) {
        GroupValidation valid = GroupValidation.of(group, working, List.of(own));
        HostSettings checked = valid.host();
        GroupCounters counters = new GroupCounters();
        GroupSecurity security =
                GroupSecurity.read(group.name(), checked.security(), () -> counters.add(Count.FRAMES_FORGED));
        Transport transport = working.transport(group.transport());
        security.setConfiguredTransport(group.transport(), transport);
        security.refusal(group.transport(), transport).ifPresent(why -> {
            throw new IllegalArgumentException("group " + group.name() + ": " + why);
        });
        Environment ofGroup = transport.isExposed() ? environment.forExposedGroup() : environment;
        working.protocol(group.protocol())
                .ifPresent(factory -> StackValidator.checkStorage(factory, protocolSettings(group), ofGroup));
        return new Request(
                group,
                checked,
                valid.models(),
                new GroupModules(working, List.of(own), security),
                new Protection(counters, security),
                ofGroup);
    }

    private static Settings protocolSettings(GroupSettings asked) {
        return GroupValidation.settingsOf(asked, asked.protocol());
    }

    /** A request to join a group, with the group's checked settings and its models. */
    private record Request(
            GroupSettings group,
            HostSettings checked,
            List<ModelFactory> models,
            GroupModules modules,
            Protection protection,
            Environment environment) {}

    /** A group's security state, and the counters in which it records forged frames. */
    private record Protection(GroupCounters counters, GroupSecurity security) {}

    private GroupContext context(Request request, NodeMemory.GroupMemory part) {
        Environment environment = request.environment();
        String group = request.group().name();
        HostSettings.Bounds bounds = request.checked().bounds();
        GroupExecutors executors = new GroupExecutors(
                new Callbacks(
                        group,
                        environment.executor(group, "callbacks"),
                        () -> bounds.callbacks().bytes(part)),
                environment.executor(group, "transfer"),
                environment.executor(group, "records"),
                environment.pool("consort-" + group + "-worker", bounds.workers()),
                environment.executor(group, "storage"));
        GroupSettings asked = request.group();
        ProtocolStack stack = new ProtocolStack(
                asked.protocol(), asked.transport(), protocolSettings(asked).values());
        MemberId self = HostedGroup.nextIdentity(name(), 0, environment);
        return new GroupContext(
                new GroupStatus(
                        group,
                        self,
                        stack,
                        executors.callbacks(),
                        request.protection().counters()),
                new RecoveryNotes(),
                request.checked().rejoinBackoff(),
                request.checked(),
                request.group(),
                environment,
                request.modules(),
                executors,
                environment.disk(group),
                request.protection().counters(),
                properties(),
                request.protection().security(),
                part);
    }

    private Map<String, String> properties() {
        Map<String, String> all = new TreeMap<>(settings.properties());
        all.put(NodeMemory.HEAP_PROPERTY, String.valueOf(environment.heapBytes()));
        return all;
    }

    private void left(HostedGroup group) {
        synchronized (groups) {
            rescueFiles = CompletableFuture.allOf(rescueFiles, group.written());
            groups.remove(group.name(), group);
            unsaved.add(group);
        }
        String name = group.name();
        StateSaver.Progress progress = group.saving();
        saving.put(name, progress);
        progress.ended().thenRun(() -> saving.remove(name, progress));
        group.rescue().settled().thenRun(() -> unsaved.remove(group));
    }

    @Override
    public Collection<Group> groups() {
        synchronized (groups) {
            return List.copyOf(groups.values());
        }
    }

    @Override
    public Optional<Group> group(String name) {
        synchronized (groups) {
            return Optional.ofNullable(groups.get(name));
        }
    }

    /**
     * Returns the API objects of a group's models, by API type. The objects stay the same for as long as the group
     * exists.
     *
     * @throws IllegalArgumentException if the group does not belong to a node of this host
     */
    public static Map<Class<?>, Object> models(Group group) {
        if (group instanceof HostedGroup hosted) {
            return hosted.models().apis();
        }
        throw new IllegalArgumentException("group " + group.name() + " does not run in this host");
    }

    /**
     * The facilities of a group that a container needs to shut down one user of the group, such as a bundle, while the
     * node stays in the group.
     *
     * @param callbacks runs tasks in sequence with the calls to the group's listeners
     * @param leaveGrace the setting {@code leave.grace.ms}
     */
    public record GroupRuntime(Environment environment, Executor callbacks, Duration leaveGrace) {}

    /**
     * Applies new security settings to a running member, if they are a step of a transition to a stronger level, or if
     * they only change the allowed members, the operators or the secrets file. Ignores all settings that do not concern
     * security.
     *
     * @return false if nothing was changed, because the new security settings require the node to rejoin
     * @throws IllegalArgumentException if the settings or the secrets file are invalid
     */
    public static boolean tightenSecurity(Group group, GroupSettings next) {
        return ((HostedGroup) group).tightenSecurity(next);
    }

    /**
     * Sets the transport that the group's configuration currently names. If that transport uses TLS, all links of the
     * group must use TLS.
     */
    public static void setConfiguredTransport(Group group, String name, Transport transport) {
        ((HostedGroup) group).context().security().setConfiguredTransport(name, transport);
    }

    /**
     * Raises or clears the status condition which reports that the configured security settings are not in effect yet.
     */
    public static void setSecurityEditPending(Group group, boolean isPending) {
        ((HostedGroup) group).context().security().setEditPending(isPending);
    }

    /**
     * Raises a status condition on behalf of the group's container, or clears the condition if the message is empty.
     * The group's status includes the condition only while this node is active.
     */
    public static void setCondition(Group group, Group.Condition.Kind kind, String message) {
        ((HostedGroup) group).setContainerCondition(kind, message);
    }

    /** Returns the runtime facilities of a group that runs in this host. */
    public static GroupRuntime runtime(Group group) {
        GroupContext context = ((HostedGroup) group).context();
        return new GroupRuntime(
                context.environment(),
                context.executors().callbacks()::execute,
                Duration.ofNanos(context.settings().timing().leaveGraceNanos()));
    }

    /**
     * Returns the name of the missing model, if this node has left the group because its log or backup needs a model
     * that is not installed. Otherwise returns empty.
     */
    public static Optional<String> missingModel(Group group) {
        return group instanceof HostedGroup hosted && group.state() == Group.State.LEFT
                ? hosted.models().missingModel()
                : Optional.empty();
    }

    /**
     * Sets the action that runs on the group's thread whenever the group's {@link #models(Group) models} may have
     * changed. The action must not block.
     */
    public static void onModelsChanged(Group group, Runnable action) {
        if (group instanceof HostedGroup hosted) {
            hosted.models().onChange(action);
        }
    }

    /**
     * Sets the action that runs when the group has rejected a version of a module. The action must not block, and has
     * to call {@link #reconcileModules}, as the default action does.
     */
    public static void onModuleRejected(Group group, Runnable action) {
        ((HostedGroup) group).updates().onRejection(action);
    }

    /**
     * Switches a group to the preferred versions of the modules that are installed now. Call this method after every
     * change of the module registry. It does not block, and redundant calls are harmless.
     *
     * @return a future of false if the modules can't be switched in place, so that the node has to leave the group and
     *     join it again
     */
    public static CompletableFuture<Boolean> reconcileModules(Group group) {
        return ((HostedGroup) group).updates().reconcile();
    }

    /**
     * Makes a group stop using a module, which is the first half of {@link #reconcileModules}. It is meant for a caller
     * that must not stop a bundle while the group uses the bundle's classes. The module must have been removed from the
     * registry, or be a model that was passed to {@link #join}.
     *
     * @return a future of true once the group no longer references the module, or of false if the node has to leave the
     *     group first
     */
    public static CompletableFuture<Boolean> releaseModule(Group group, Object module) {
        return ((HostedGroup) group).updates().release(module);
    }

    /**
     * Changes the seeds of a group that this node is in, or is joining.
     *
     * @throws IllegalArgumentException if one of the seeds is not a valid address
     */
    public static void seeds(Group group, List<String> seeds) {
        SeedSources.syntaxError(seeds).ifPresent(fault -> {
            throw new IllegalArgumentException("group " + group.name() + ": " + fault);
        });
        if (group instanceof HostedGroup hosted) {
            hosted.seeds(seeds);
        }
    }

    /**
     * Returns true if the group's data may be lost if this node leaves now, because the data is only in memory and no
     * other reachable member has it. May wait for the group's thread.
     */
    public static boolean hasLastCopy(Group group) {
        return group instanceof HostedGroup hosted && hosted.hasLastCopy();
    }

    /**
     * Returns true if this node's member is leaving on its own initiative, in order to rejoin and receive the group's
     * state again. Must be called on the group's thread.
     */
    public static boolean isLeavingToRejoin(Group group) {
        return group instanceof HostedGroup hosted
                && hosted.local().filter(member -> member.context().isEjected()).isPresent();
    }

    @Override
    public void close() {
        close(HostedGroup::leave, true);
    }

    /**
     * Leaves a group because the code that runs the group is about to be restarted. The state of an in-memory group is
     * handed over to {@link Environment#suspendedGroups}. The next node that joins the group in that environment takes
     * the state over, and continues as after an ordinary rejoin.
     *
     * @return a future that completes when the node has left and the state has been handed over
     */
    public static CompletableFuture<Void> suspend(Group group) {
        return group instanceof HostedGroup hosted ? hosted.suspend() : group.leave();
    }

    /**
     * Returns a future that completes when a group that this node {@linkplain Group#leave leaves} has saved its state,
     * or fails when it has given up. Unlike the future of that method, it outlasts a failed attempt, and does not wait
     * for callbacks.
     */
    public static CompletableFuture<Void> saved(Group group) {
        return ((HostedGroup) group).saving().ended().copy();
    }

    /** Leaves a group without keeping its state. The future completes when the node has left. */
    public static CompletableFuture<Void> drop(Group group) {
        return ((HostedGroup) group).leave(MemberEnd.Request.DROP);
    }

    /** Returns true if this node has kept a state of a group in memory for its next join, in memory or on disk. */
    public boolean hasKeptState(String group) {
        return environment.suspendedGroups().containsKey(group)
                || SavedFiles.existIn(environment.dataDirectory().path().resolve("log-" + group));
    }

    /** Deletes the state that this node has kept, in memory or on disk, of a group in memory that it has left. */
    public void dropKeptState(String group) throws IOException {
        environment.suspendedGroups().remove(group);
        try (Disk disk = environment.disk(group)) {
            SavedFiles.deleteAll(disk);
        }
    }

    /** Closes this node, and {@linkplain #suspend(Group) suspends} its groups. */
    public void suspend() {
        close(HostedGroup::suspend, false);
    }

    /** Registers a shutdown hook that closes this node when the JVM exits, unless the node is closed by then. */
    void closeAtExit() {
        Thread hook = new Thread(() -> close(HostedGroup::leaveAtExit, false), "consort-" + name() + "-shutdown");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            shutdownHook = Optional.of(hook);
        } catch (IllegalStateException isShuttingDown) {
            // The JVM is already shutting down, so another shutdown hook has started this node. That hook has to close
            // it.
        }
    }

    /** Returns the maximum time that {@link Group#leave} can take. */
    public static long leaveLimitNanos(Group group) {
        return group instanceof HostedGroup hosted ? hosted.leaveLimitNanos() + CLOSE_NANOS / 5 : CLOSE_NANOS;
    }

    /** Closes this node without leaving its groups. The other members see a failure. */
    public void halt() {
        close(HostedGroup::halt, false);
    }

    /** @param throwsIfUnsaved whether the caller is to learn at once that the state of a group can't be saved */
    private void close(Function<HostedGroup, CompletableFuture<Void>> end, boolean throwsIfUnsaved) {
        List<CompletableFuture<Void>> leaving = new ArrayList<>();
        long limitNanos = CLOSE_NANOS;
        boolean isInCallback = false;
        List<HostedGroup> joined;
        List<HostedGroup> failed;
        synchronized (groups) {
            closed = true;
            joined = List.copyOf(groups.values());
            failed = List.copyOf(unsaved);
            for (HostedGroup group : failed) {
                rescueFiles =
                        CompletableFuture.allOf(rescueFiles, group.rescue().settled());
            }
        }
        for (HostedGroup group : failed) {
            // The node has already left this group. Only the group's rescue files are awaited, because its callback
            // thread may be blocked.
            var unused = end.apply(group);
        }
        for (HostedGroup group : joined) {
            isInCallback |= group.isInCallback();
            leaving.add(end.apply(group));
            limitNanos = Math.max(limitNanos, leaveLimitNanos(group));
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(leaving.toArray(new CompletableFuture<?>[0]));
        if (isInCallback) {
            // Leaving completes only after the current callback has returned, so waiting here would block it.
            long limit = limitNanos;
            environment.runWhenIdle(() -> {
                environment.await(all, limit);
                release();
            });
            return;
        }
        environment.await(all, limitNanos);
        Optional<UncheckedIOException> failure = throwsIfUnsaved ? awaitSaveFailure() : Optional.empty();
        if (failure.isPresent()
                && saving.values().stream().anyMatch(each -> !each.ended().isDone())) {
            // The state stays in memory while the node tries again, and the shutdown hook waits for that.
            environment.runWhenIdle(this::release);
        } else {
            release();
        }
        if (failure.isPresent()) {
            throw new UncheckedIOException(
                    failure.get().getMessage(), failure.get().getCause());
        }
    }

    private Optional<UncheckedIOException> awaitSaveFailure() {
        saving.values().forEach(each -> environment.await(each.tried(), SAVE_NANOS));
        return saving.values().stream().flatMap(each -> each.failure().stream()).findFirst();
    }

    /** Waits until all state is saved, and closes the transports and threads. */
    private void release() {
        environment.await(rescueFiles, SAVE_NANOS);
        if (!rescueFiles.isDone()) {
            LOG.error("CONSORT-H423 node={} closes before its state is saved", name());
        }
        modules.close();
        if (environment instanceof JvmEnvironment own) {
            own.close();
        }
        try {
            shutdownHook.ifPresent(Runtime.getRuntime()::removeShutdownHook);
        } catch (IllegalStateException isShuttingDown) {
            // The JVM is already shutting down and the hook has started. Closing the node twice is harmless.
        }
    }
}
