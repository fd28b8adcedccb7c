package org.consort.host.osgi;

import java.util.ArrayList;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.host.RejoinPermit;
import org.consort.spi.Blocking;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.transport.Transport;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One group of this container, from a configuration {@code org.consort.group~NAME}. Joins as soon as the modules that it needs are installed, and
 * registers two kinds of services with the property {@code consort.group}: the {@link Group}, and the API of each model. Both stay registered until
 * the group is left, so whatever users register with a model before the node is in the group takes effect once it is. When one of its modules is
 * removed, the group stays in place and waits for another version of it. If it can't, the node leaves the group first, and joins again when the
 * module is back. A model that the group does not have loses its service when the node joins, and gets it when the group adds it.
 */
@Component(
        service = {},
        configurationPid = ConsortMetaType.GROUP,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true)
public final class GroupComponent implements ServiceModuleRegistry.Watcher, GroupListener {

    private static final Logger LOG = LoggerFactory.getLogger(GroupComponent.class);
    private static final String GROUP_PROPERTY = "consort.group";

    private static final long REPLACE_SECONDS = 8;

    private final BundleContext bundles;
    private final NodeComponent node;
    private final StackConfigSync stack;
    private final Map<Class<?>, ServiceRegistration<?>> apis = new LinkedHashMap<>();
    private Optional<Group> group = Optional.empty();
    private Optional<ServiceRegistration<?>> service = Optional.empty();
    private boolean closed;
    private volatile boolean isInvalid;
    /** Whether the group has to be joined again for what is configured now. */
    private final AtomicBoolean postponed = new AtomicBoolean();

    /**
     * Begins to wait for modules.
     *
     * @throws IllegalArgumentException for an unknown key, or a missing or wrong name
     */
    @Activate
    public GroupComponent(
            BundleContext bundles,
            @Reference NodeComponent node,
            @Reference ConfigurationAdmin admin,
            Map<String, Object> configuration) {
        this.bundles = bundles;
        this.node = node;
        String pid = String.valueOf(configuration.get(Constants.SERVICE_PID));
        this.stack = new StackConfigSync(GroupConfiguration.read(configuration), new StackConfigWriter(admin, pid));
        node.modules().watch(this);
        joinIfReady();
    }

    /** The configuration changed. Another stack is proposed to the group; anything else requires a rejoin. A member ignores and reports an invalid one. */
    @Modified
    public void modified(Map<String, Object> configuration) {
        boolean isIn = joined().filter(StackConfigSync::isIn).isPresent();
        GroupSettings next;
        try {
            next = GroupConfiguration.read(configuration);
            if (isIn && !stack.isSameButSeeds(next, node.modules().protocolTypes())) {
                node.validate(next);
            }
        } catch (IllegalArgumentException e) {
            if (isIn) {
                refuse(configuration, e);
                return;
            }
            LOG.error("CONSORT-H701 group={} can't be joined: {}", settings().name(), e.getMessage());
            if (!hasLastCopy()) {
                isInvalid = true;
                leave();
            }
            return;
        }
        boolean wasInvalid = isInvalid;
        isInvalid = false;
        if (stack.changed(next, node.modules().protocolTypes()) == StackConfigSync.Change.REJOIN || wasInvalid) {
            postponed.set(true);
            if (hasLastCopy() || !joined().map(GroupComponent::mayLeave).orElse(true) || !postponed.getAndSet(false)) {
                return;
            }
            LOG.info("group={} is joined again with the current configuration", next.name());
            leave();
        }
        joinIfReady();
    }

    /** {@code status} finds this message in the log by its text. */
    private void refuse(Map<String, Object> configuration, IllegalArgumentException why) {
        LOG.error(
                "CONSORT-H710 group={} configuration={} is not used: {}. The group continues with its previous settings. Correct the file before the node restarts",
                settings().name(),
                configuration.get(Constants.SERVICE_PID),
                why.getMessage());
    }

    private static boolean mayLeave(Group group) {
        boolean may = group.state() != Group.State.ACTIVE
                || group.view().size() == 1
                || Blocking.join(
                        RejoinPermit.request(group).completeOnTimeout(false, REPLACE_SECONDS, TimeUnit.SECONDS));
        if (!may) {
            LOG.info("group={} applies its new configuration after another member has left", group.name());
        }
        return may;
    }

    /** If this node left now, the group's data would be lost. */
    private boolean hasLastCopy() {
        Optional<Group> last = joined().filter(ConsortNode::hasLastCopy);
        last.ifPresent(group -> LOG.warn(
                "CONSORT-H708 group={} keeps its previous configuration, except for the seeds: this node would have to leave and"
                        + " rejoin the group, but it has state that possibly no reachable member has. The new"
                        + " configuration is applied as soon as another member, or this one, has joined. To apply it"
                        + " now, and lose that state, restart the container",
                group.name()));
        return last.isPresent();
    }

    private GroupSettings settings() {
        return stack.configured();
    }

    private List<String> models() {
        return Settings.items(settings().settings().getOrDefault("abstractions", ""));
    }

    @Override
    public synchronized void joinIfReady() {
        if (closed || isInvalid || group.isPresent() || !isReady()) {
            return;
        }
        try {
            Group joined = node.join(settings());
            group = Optional.of(joined);
            stack.joined(joined);
            RejoinPermit.serve(joined);
            service = Optional.of(bundles.registerService(
                    Group.class.getName(), node.clients().service(facade -> facade.apply(joined)), properties()));
            // Components are activated on the registering thread, and may wait for the group.
            ConsortNode.onModelsChanged(
                    joined, () -> new Thread(this::updateApis, "consort-" + joined.name() + "-services").start());
            updateApis();
            joined.listen(this);
        } catch (IllegalArgumentException | IllegalStateException e) {
            LOG.error("CONSORT-H701 group={} can't be joined: {}", settings().name(), e.getMessage());
        } catch (RuntimeException | LinkageError e) {
            // A model failed, perhaps a third-party one: this component and the other groups continue.
            LOG.error("CONSORT-H701 group={} can't be joined", settings().name(), e);
        }
    }

    /** Registers the services of exactly the group's models. */
    private void updateApis() {
        List<ServiceRegistration<?>> old = new ArrayList<>();
        synchronized (this) {
            if (group.isEmpty() || group.get().state() == Group.State.LEFT) {
                return;
            }
            Group joined = group.get();
            Set<Class<?>> types = ConsortNode.models(joined).keySet();
            for (Class<?> type : types) {
                if (!apis.containsKey(type)) {
                    apis.put(
                            type,
                            bundles.registerService(
                                    type.getName(), node.clients().model(joined, type), properties()));
                }
            }
            apis.forEach((type, registration) -> {
                if (!types.contains(type)) {
                    old.add(registration);
                }
            });
            apis.keySet().retainAll(types);
        }
        old.forEach(GroupComponent::unregister);
    }

    /** Whether the node has stopped at a model in the log that is installed now. */
    private boolean canResume(Group stopped) {
        Optional<String> lacked = ConsortNode.missingModel(stopped);
        return models().isEmpty()
                && node.modules().abstractions().stream().anyMatch(model -> lacked.equals(Optional.of(model.name())));
    }

    private boolean isReady() {
        ServiceModuleRegistry modules = node.modules();
        List<String> installed =
                modules.abstractions().stream().map(ModelFactory::name).toList();
        boolean complete = models().isEmpty() ? node.isStarted() : installed.containsAll(models());
        return complete
                && modules.hasTransport(settings().transport())
                && modules.protocol(settings().protocol()).isPresent();
    }

    /** The group's thread is only asked to release the module. This call waits until it has, since the module's classes are removed next. */
    @Override
    public void moduleRemoving(Object module) {
        Optional<Group> joined = joined();
        if (joined.isPresent() && !(isStaying() && releases(joined.get(), module))) {
            LOG.info(
                    "group={} leaves: its module {} is being removed",
                    settings().name(),
                    module);
            leave();
            joinIfReady();
        }
    }

    private synchronized Optional<Group> joined() {
        return group;
    }

    private boolean isStaying() {
        return !node.isStopping();
    }

    private static boolean releases(Group from, Object module) {
        try {
            return Blocking.get(ConsortNode.moduleRemoving(from, module), REPLACE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("CONSORT-H702 group={} has not released {} in time", from.name(), module, e);
            // Leaving would discard the state. The watchdog ends a hang, and a model may just be slow to save.
            return !(module instanceof Transport);
        }
    }

    @Override
    public void moduleAdded(Object module) {
        Optional<Group> joined = joined();
        if (joined.isEmpty()) {
            joinIfReady();
            return;
        }
        if (module instanceof ModelFactory model && isFromOwnFeature(model)) {
            LOG.error(
                    "CONSORT-H610 group={} model={} is not used, because a feature of this group contains it. A node needs its models before it joins: copy the bundle into deploy/",
                    settings().name(),
                    model.name());
            return;
        }
        var unused = ConsortNode.moduleAdded(joined.get(), module).thenAccept(inPlace -> {
            if (!inPlace || canResume(joined.get())) {
                rejoining(() -> rejoin(joined.get()));
            }
        });
    }

    private boolean isFromOwnFeature(ModelFactory model) {
        Bundle bundle = FrameworkUtil.getBundle(model.getClass());
        return bundle != null
                && bundle.getLocation().startsWith("feature:" + settings().name() + "/");
    }

    /** Runs a task on a separate thread: the caller may be on the group's thread, which leaving waits for. */
    private void rejoining(Runnable task) {
        new Thread(task, "consort-" + settings().name() + "-rejoin").start();
    }

    private void rejoin(Group one) {
        if (joined().filter(present -> present == one).isPresent()) {
            LOG.info(
                    "group={} leaves, to rejoin with a new module version or configuration",
                    settings().name());
            leave();
            joinIfReady();
        }
    }

    @Override
    public void onState(Group.State state, String why) {
        if (state == Group.State.LEFT) {
            unregisterApis();
            joined().filter(this::canResume).ifPresent(one -> rejoining(() -> rejoin(one)));
        } else if (state == Group.State.ACTIVE) {
            joined().ifPresent(one -> changeLater(one.view()));
        }
    }

    @Override
    public void onStack(ProtocolStack on, long epoch) {
        stack.scheduleWrite();
    }

    @Override
    public void onView(View view) {
        // A joiner has adopted the group's stack.
        stack.scheduleWrite();
        changeLater(view);
    }

    /** Uses a changed configuration as soon as another member has the group's data. */
    private void changeLater(View view) {
        if (postponed.get() && view.size() > 1) {
            joined().ifPresent(one -> {
                var unused = RejoinPermit.request(one).thenAccept(isGranted -> {
                    if (isGranted && postponed.getAndSet(false)) {
                        rejoining(() -> rejoin(one));
                    }
                });
            });
        }
    }

    private void unregisterApis() {
        List<ServiceRegistration<?>> old;
        synchronized (this) {
            old = List.copyOf(apis.values());
            apis.clear();
        }
        old.forEach(GroupComponent::unregister);
    }

    private static void unregister(ServiceRegistration<?> registration) {
        try {
            registration.unregister();
        } catch (IllegalStateException e) {
            LOG.debug("the container had already unregistered a service", e);
        }
    }

    private Dictionary<String, Object> properties() {
        Dictionary<String, Object> properties = new Hashtable<>();
        properties.put(GROUP_PROPERTY, settings().name());
        return properties;
    }

    private void leave() {
        Optional<Group> leaving;
        Optional<ServiceRegistration<?>> registered;
        synchronized (this) {
            leaving = group;
            registered = service;
            group = Optional.empty();
            service = Optional.empty();
        }
        stack.left();
        leaving.ifPresent(node.clients()::leaving);
        unregisterApis();
        registered.ifPresent(GroupComponent::unregister);
        leaving.ifPresent(this::leaveAndWait);
    }

    private void leaveAndWait(Group group) {
        CompletableFuture<Void> left = group.leave();
        try {
            Blocking.get(left, ConsortNode.leaveLimitNanos(group), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("CONSORT-H703 group={} did not leave cleanly", group.name(), e);
            // The group can't be joined again before that.
            var unused = left.thenRun(() -> rejoining(this::joinIfReady));
        }
    }

    /** Leaves the group. */
    @Deactivate
    public void deactivate() {
        node.modules().unwatch(this);
        synchronized (this) {
            closed = true;
        }
        leave();
        stack.close();
    }
}
