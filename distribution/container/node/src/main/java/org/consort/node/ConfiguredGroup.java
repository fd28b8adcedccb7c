package org.consort.node;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.consort.SecurityStatus;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.host.RejoinPermit;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ManagedConfiguration;
import org.consort.internal.osgi.PostponedException;
import org.consort.spi.Blocking;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.transport.Transport;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;

/**
 * One group of this container. It joins the group as soon as the modules that it needs are installed, and registers the
 * group's {@linkplain GroupServices services}. When one of its modules is removed, the node stays in the group and
 * waits for another version of the module. If that is not possible, the node leaves the group first, and joins again
 * when the module is back.
 *
 * <p>Every event triggers {@link #reconcile}, which compares the latest configuration with the running state, and takes
 * the next step.
 */
final class ConfiguredGroup implements ServiceModuleRegistry.Watcher, GroupListener {

    private static final Logger LOG = PlainTextLogger.of(ConfiguredGroup.class);
    private static final long REPLACE_SECONDS = 8;
    private static final long ORPHAN_SECONDS = 10;

    /**
     * How long the node waits for the protocol and transport of its stack, because bundles and their configurations may
     * appear some seconds after the container has started.
     */
    private static final long STACK_SECONDS = 9;

    private final BundleContext bundles;
    private final NodeComponent node;
    private final ManagedConfiguration configuration;
    private Optional<GroupServices> services = Optional.empty();

    /**
     * True while the node is leaving the group, until it has stored its state for the next join. Guarded by this
     * object's monitor.
     */
    private boolean isLeaving;

    private List<String> seeds = List.of();

    /**
     * The configuration with which the node last joined, and with which it would join again. Its stack is updated
     * whenever the group's stack changes.
     */
    private Optional<StackRecord> inEffect = Optional.empty();

    /** Tracks this member's edits of the stack. Empty until the node has been a member for the first time. */
    private Optional<StackEdits> edits = Optional.empty();

    /**
     * The last version of the configuration that has been fully applied. It is not validated again, because a module
     * may be temporarily missing during an update.
     */
    private Optional<Map<String, String>> applied = Optional.empty();

    /**
     * Contains the running group if it cannot switch to the new version of a module in place, so that the node must
     * leave and rejoin.
     */
    private final Set<Group> outdated = ConcurrentHashMap.newKeySet();

    /**
     * The deadline until which the node waits for a missing protocol or transport of its recorded stack. Empty if it
     * has not begun to wait.
     */
    private OptionalLong stackDueNanos = OptionalLong.empty();

    /**
     * After the configuration was deleted, the time at which the node leaves the group unless a replacement appears.
     */
    private volatile long orphanUntilNanos;

    ConfiguredGroup(BundleContext bundles, NodeComponent node, Map<String, Object> properties) {
        this.bundles = bundles;
        this.node = node;
        this.configuration =
                new ManagedConfiguration(bundles, properties, this::reconcile, ManagedConfiguration.logTo(LOG));
        node.modules().watch(this);
    }

    void update(Map<String, Object> properties) {
        node.claims.put(this, NodeComponent.groupName(properties));
        configuration.update(properties);
    }

    /**
     * Handles the deletion of the configuration. Some tools delete a file before they rewrite it, so a group that holds
     * state waits a while for a replacement before it leaves.
     */
    void deleted() {
        orphanUntilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(ORPHAN_SECONDS);
        node.claims.remove(this);
        if (inEffect.isPresent() && node.claims.containsValue(name())) {
            close("because another configuration replaces this one", node::keep);
            node.modules().notifyListeners();
        } else if (joined().filter(NodeComponent::holdsState).isPresent()
                || inEffect.isPresent() && node.hasKeptState(name())) {
            node.orphans.put(name(), this);
        } else {
            drop();
        }
        retry();
    }

    private Optional<String> reconcile(Map<String, String> written) {
        Map<String, String> next = new TreeMap<>(written);
        next.computeIfPresent("protocol", (key, type) -> node.modules().protocolType(type));
        if (node.orphans.containsValue(this)) {
            if (System.nanoTime() - orphanUntilNanos < 0 || !node.orphans.remove(name(), this)) {
                throw new PostponedException(
                        "a replacement, because it was deleted. Otherwise, the node leaves the group");
            }
            drop();
            return Optional.empty();
        }
        edits.ifPresent(known -> known.received(next, configuration.isFromFile(), configuration.isInFile()));
        joined().ifPresent(this::follow);
        services().ifPresent(GroupServices::update);
        if (joined().filter(group -> outdated.remove(group) || canResume(group)).isPresent()) {
            leave("to use a new module");
        }
        if (node.isStopping()) {
            return Optional.empty();
        } else if (joined().isEmpty()) {
            resume(next);
        }
        Optional<Group> group = joined();
        if (group.isEmpty()) {
            join(resolve(next));
        } else {
            changeRunning(group.get(), next);
        }
        return edits.flatMap(known -> known.notice(configuration.updates()));
    }

    private void changeRunning(Group group, Map<String, String> next) {
        try {
            followConfiguredTransport(group, next);
            if (!applied.equals(Optional.of(next))) {
                applied = Optional.empty();
                changeSecurity(group, next);
                change(group, resolve(next));
            }
        } finally {
            joined().ifPresent(member -> ConsortNode.setSecurityEditPending(member, !hasSecurityOf(next)));
        }
    }

    private boolean hasSecurityOf(Map<String, String> configured) {
        Map<String, String> current = inEffect.orElseThrow().current();
        return GroupConfiguration.haveSameSecurity(current, configured) && !lacksConfiguredTls(current, configured);
    }

    /**
     * Passes the configured transport to the group, because that transport determines whether links must use TLS. An
     * edit that switches to TLS takes effect only once the group has switched. A missing {@code transport} line changes
     * nothing, because the file may be half written.
     */
    private void followConfiguredTransport(Group group, Map<String, String> next) {
        if (!next.getOrDefault("transport", "").isEmpty()
                && !lacksConfiguredTls(inEffect.orElseThrow().current(), next)) {
            transportOf(next)
                    .ifPresent(transport -> ConsortNode.setConfiguredTransport(
                            group, GroupConfiguration.value(next, "transport"), transport));
        }
    }

    /**
     * Returns true if the configured transport uses TLS, but the transport of the stack in effect does not, or is not
     * open.
     */
    private boolean lacksConfiguredTls(Map<String, String> current, Map<String, String> configured) {
        return transportOf(configured).filter(Transport::verifiesNames).isPresent()
                && transportOf(current).filter(Transport::verifiesNames).isEmpty();
    }

    private Optional<Transport> transportOf(Map<String, String> configuration) {
        return Optional.ofNullable(
                node.modules().openTransports().get(GroupConfiguration.value(configuration, "transport")));
    }

    private void follow(Group group) {
        if (isIn(group)) {
            StackRecord running = inEffect.orElseThrow().runningOn(group.stack());
            inEffect = Optional.of(running);
            edits = edits.or(() -> Optional.of(new StackEdits(running, node.data, this::retry)));
            edits.orElseThrow().follow(group);
        }
    }

    /**
     * Rejoins with the last working settings if the node has been a member before. The security settings are the
     * exception: they are taken from the latest configuration, unless that drops a restriction.
     */
    private void resume(Map<String, String> latest) {
        try {
            inEffect.filter(last -> edits.isPresent())
                    .map(last -> GroupConfiguration.droppedRestriction(last.current(), latest)
                                    .isEmpty()
                            ? last.withSecurityOf(latest)
                            : last)
                    .ifPresent(this::join);
        } catch (RuntimeException e) {
            // Ignore the failure. The caller tries the latest configuration next, and reports if that fails.
            LOG.debug("the previous settings no longer work", e);
        }
    }

    private StackRecord resolve(Map<String, String> next) {
        String name = GroupConfiguration.read(next).name();
        if (edits.isEmpty()) {
            return new StackRecord(next, GroupConfiguration.atStart(next, node.data));
        }
        String joined = name();
        if (!name.equals(joined)) {
            throw new IllegalArgumentException("group '" + joined + "' can't be renamed. To join '" + name
                    + "', create another configuration. To leave '" + joined + "', delete this one");
        }
        return new StackRecord(next, edits.get().merge(next));
    }

    private String name() {
        return GroupConfiguration.name(inEffect.orElseThrow().configured());
    }

    private void change(Group group, StackRecord wanted) {
        StackRecord before = inEffect.orElseThrow();
        boolean isNew = !wanted.configured().equals(before.configured());
        if (isNew) {
            node.validate(GroupConfiguration.read(wanted.current()), group);
        }
        changeSeeds(group, wanted);
        if (edits.isEmpty() || !isIn(group)) {
            if (isNew) {
                rejoin(group, wanted);
            }
            return;
        }
        // Propose the stack first, because a rejoin may have to wait. Report a refusal only after the rejoin, because
        // the stack may have been refused for lack of the other settings.
        Optional<String> refusal = edits.get().propose(group, wanted.configured());
        StackRecord next = wanted.runningOn(group.stack());
        List<String> protocols = node.modules().protocolTypes();
        if (!GroupConfiguration.local(next.current(), protocols)
                .equals(GroupConfiguration.local(before.current(), protocols))) {
            node.validate(GroupConfiguration.read(next.current()), group);
            rejoin(group, next);
            throw new PostponedException("this node to rejoin the group");
        }
        inEffect = Optional.of(next);
        if (refusal.isPresent()) {
            throw new IllegalStateException(refusal.get());
        }
        applied = Optional.of(wanted.configured());
    }

    /**
     * Applies changed security settings. Stronger settings take effect immediately, even if the rest of the edit is
     * invalid or has to wait.
     */
    private void changeSecurity(Group group, Map<String, String> wanted) {
        SecurityStatus present = group.admin().security();
        GroupConfiguration.droppedRestriction(inEffect.orElseThrow().current(), wanted)
                .ifPresent(key -> {
                    throw new IllegalArgumentException("the setting '" + key + "' is missing, but this node runs with "
                            + key + "="
                            + GroupConfiguration.value(inEffect.orElseThrow().current(), key)
                            + ": add it again. To remove the protection, set '"
                            + key + (key.equals("security") ? " = none'" : " =' without a value"));
                });
        StackRecord next = inEffect.orElseThrow().withSecurityOf(wanted);
        if (next.equals(inEffect.orElseThrow())) {
            return;
        }
        GroupSettings settings = GroupConfiguration.read(next.current());
        node.validate(settings, group);
        if (ConsortNode.tightenSecurity(group, settings)) {
            inEffect = Optional.of(next);
            services().ifPresent(GroupServices::update);
        } else if (present.minimum().isWeakerThan(GroupConfiguration.minimumLevel(next.current()))) {
            rejoinNow(next);
            throw new PostponedException("this node to rejoin the group");
        }
    }

    /**
     * Applies new seeds immediately, even if the rest of the edit has to wait for the other members, because those
     * members may have moved to the new addresses.
     */
    private void changeSeeds(Group group, StackRecord wanted) {
        List<String> next = GroupConfiguration.namedSeeds(wanted.current());
        if (!next.equals(seeds)) {
            ConsortNode.seeds(group, next);
            LOG.info("group={} seeds={} previous={}", group.name(), next, seeds);
            seeds = next;
        }
    }

    private void rejoin(Group group, StackRecord next) {
        if (group.state() == Group.State.ACTIVE
                && group.view().size() > 1
                && !Blocking.join(
                        RejoinPermit.request(group).completeOnTimeout(false, REPLACE_SECONDS, TimeUnit.SECONDS))) {
            throw new PostponedException("this node's turn to rejoin the group");
        }
        // Do not leave a blocked group with the last copy of its state. As a member, this node can still learn that the
        // other members have died, and continue alone.
        if (group.state() == Group.State.BLOCKED && ConsortNode.hasLastCopy(group)) {
            throw new PostponedException("the group to continue, because this node has to rejoin it");
        }
        rejoinNow(next);
    }

    private void rejoinNow(StackRecord next) {
        leave("to rejoin with its new configuration");
        inEffect = Optional.of(next);
        join(next);
    }

    private void join(StackRecord with) {
        boolean isOverdue = isStackOverdue(with);
        // Use the configured transport if the recorded stack would switch the node from TLS to a transport without TLS,
        // or if the recorded transport is overdue.
        GroupSettings settings = GroupConfiguration.read(
                lacksConfiguredTls(with.current(), with.configured())
                                || isOverdue && transportOf(with.current()).isEmpty()
                        ? GroupConfiguration.withTransport(
                                with.current(), GroupConfiguration.value(with.configured(), "transport"))
                        : with.current());
        // The file that we ship for other containers sets the default protocol, so that shows no choice there.
        String protocol = with.configured().getOrDefault("protocol", "");
        boolean isProtocolNamed = !protocol.isEmpty()
                && (bundles.getProperty("consort.home") != null
                        || !protocol.equals(GroupConfiguration.DEFAULT_STACK.get("protocol")));
        GroupServices joined;
        // Join under the lock, so that a module that is added or removed concurrently finds the group.
        synchronized (this) {
            if (isLeaving) {
                throw new PostponedException("this node to leave the group, in order to join it again");
            }
            missingModule(settings, isOverdue).ifPresent(module -> {
                throw new PostponedException(
                        with.differs()
                                ? module + ". The stack is from " + StackRecord.file(node.data, settings.name())
                                : module);
            });
            joined = new GroupServices(node.join(settings, isProtocolNamed), settings, bundles, node);
            services = Optional.of(joined);
        }
        stackDueNanos = OptionalLong.empty();
        inEffect = Optional.of(with);
        seeds = GroupConfiguration.namedSeeds(with.current());
        ConsortNode.onModelsChanged(joined.group, this::retry);
        ConsortNode.onModuleRejected(joined.group, () -> {
            node.rejectTransports(settings.name());
            modulesChanged();
        });
        joined.update();
        joined.group.listen(this);
    }

    /**
     * Returns true if the node has waited long enough for a missing protocol or transport of this stack. The node then
     * contacts the group anyway, because the group may have another stack by now.
     */
    private boolean isStackOverdue(StackRecord stack) {
        String protocol = GroupConfiguration.value(stack.current(), "protocol");
        if (!node.isStarted()
                || node.modules().protocol(protocol).isPresent()
                        && transportOf(stack.current()).isPresent()) {
            return false;
        }
        long now = System.nanoTime();
        stackDueNanos = OptionalLong.of(stackDueNanos.orElse(now + TimeUnit.SECONDS.toNanos(STACK_SECONDS)));
        return now - stackDueNanos.getAsLong() >= 0;
    }

    private Optional<String> missingModule(GroupSettings settings, boolean isStackOverdue) {
        List<String> models = Settings.items(settings.settings().getOrDefault("abstractions", ""));
        if (models.isEmpty() && !node.isStarted()) {
            return Optional.of("the container to start its bundles");
        }
        return missing("model", models, installedModels())
                .or(() -> missing(
                        "protocol",
                        isStackOverdue ? List.of() : List.of(settings.protocol()),
                        node.modules().protocolTypes()))
                .or(() -> missing(
                        "transport",
                        List.of(settings.transport()),
                        node.modules().openTransports().keySet()));
    }

    private static Optional<String> missing(String kind, List<String> needed, Collection<String> present) {
        return needed.stream()
                .filter(name -> !present.contains(name))
                .findFirst()
                .map(name -> "the " + kind + " '" + name + "'; this node has " + new TreeSet<>(present));
    }

    private List<String> installedModels() {
        return node.modules().abstractions().stream().map(ModelFactory::name).toList();
    }

    /**
     * Returns true if the node stopped because its log needed a missing model, and that model has since been installed.
     */
    private boolean canResume(Group stopped) {
        return GroupConfiguration.value(inEffect.orElseThrow().current(), "abstractions")
                        .isEmpty()
                && ConsortNode.missingModel(stopped)
                        .filter(installedModels()::contains)
                        .isPresent();
    }

    static boolean isIn(Group group) {
        return group.state() == Group.State.ACTIVE || group.state() == Group.State.BLOCKED;
    }

    @Override
    public void retry() {
        configuration.applySoon();
    }

    /**
     * Asks the group's thread to release a module, and waits until it has, because the module's classes are removed
     * next. Leaves the group if the module cannot be released.
     */
    @Override
    public void release(Object module) {
        Optional<Group> joined = joined();
        if (joined.isPresent() && (node.isStopping() || !releases(joined.get(), module))) {
            leave("because its module " + module + " is being removed");
            retry();
        }
    }

    private synchronized Optional<GroupServices> services() {
        return services;
    }

    private Optional<Group> joined() {
        return services().map(joined -> joined.group);
    }

    private static boolean releases(Group from, Object module) {
        try {
            return Blocking.get(ConsortNode.releaseModule(from, module), REPLACE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("CONSORT-H702 group={} has not released {} in time", from.name(), module, e);
            // After a timeout, leave the group only for a transport, because leaving would discard the state. A model
            // may just be slow to save, and the watchdog ends a real hang.
            return !(module instanceof Transport);
        }
    }

    @Override
    public void modulesChanged() {
        joined().ifPresent(group -> ConsortNode.reconcileModules(group).thenAccept(isInPlace -> {
            if (!isInPlace) {
                outdated.add(group);
            }
            retry();
        }));
        // Reconcile in any case: the node may be waiting for a module, or the configured transport may have gained or
        // lost TLS.
        retry();
    }

    @Override
    public boolean wantsMessages() {
        return false;
    }

    @Override
    public void onState(Group.State state, String why) {
        retry();
    }

    @Override
    public void onStack(ProtocolStack on, long epoch) {
        retry();
    }

    @Override
    public void onView(View view) {
        retry();
    }

    private void leave(String why) {
        leave(why, node::keep);
    }

    private void leave(String why, Consumer<Group> how) {
        Optional<GroupServices> leaving;
        synchronized (this) {
            leaving = services;
            services = Optional.empty();
            isLeaving |= leaving.isPresent();
        }
        leaving.ifPresent(joined -> {
            try {
                LOG.info("group={} leaves {}", joined.group.name(), why);
                joined.close();
                how.accept(joined.group);
            } finally {
                synchronized (this) {
                    isLeaving = false;
                }
            }
        });
    }

    /** Leaves the group, because a bundle or the container stops. */
    void close() {
        close("because its node is stopping", node::keep);
    }

    /** Leaves the group, and discards any state that is kept only in memory. */
    void drop() {
        close("because its configuration was deleted", GroupDeparture::drop);
        if (inEffect.isPresent()) {
            // Also discard the state that was kept if the node had already left to wait for a module.
            node.dropKeptState(name());
        }
    }

    private void close(String why, Consumer<Group> how) {
        node.claims.remove(this);
        configuration.close();
        node.modules().unwatch(this);
        joined().ifPresent(this::follow);
        leave(why, how);
    }
}
