package org.consort.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.consort.Health.Problem;
import org.consort.config.Observation.Origin;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.ThreadNames;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationPlugin;
import org.osgi.service.cm.ReadOnlyConfigurationException;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.slf4j.Logger;

/**
 * Connects a {@link Reconciler} to Config Admin. The listener is synchronous, because only the calling thread shows who
 * has made a change. The plugin gives components the group's version while Config Admin holds an old file, or an edit
 * that the group has not ordered yet.
 */
final class ConfigAdminBridge implements Reconciler.Container, SynchronousConfigurationListener, ConfigurationPlugin {

    private static final Logger LOG = PlainTextLogger.of(ConfigAdminBridge.class);
    private static final String ANY_BUNDLE = "?";

    final Reconciler reconciler;
    private final BundleContext context;
    private final ConfigurationAdmin admin;
    private final Selection selection;
    private final Runnable onChange;
    private final SavedStates states;
    private final OwnWrites ownWrites = new OwnWrites();
    private final Map<String, Problem> unnamed = new ConcurrentSkipListMap<>();
    private Optional<ServiceRegistration<?>> registration = Optional.empty();

    /** The PID that the current thread is writing for the group. */
    private final ThreadLocal<String> writing = new ThreadLocal<>();

    ConfigAdminBridge(BundleContext context, ConfigurationAdmin admin, Selection selection, Runnable onChange) {
        this.context = context;
        this.admin = admin;
        this.selection = selection;
        this.onChange = onChange;
        // Like Config Admin's own files, those of the framework outlast a new installation of this bundle.
        states = new SavedStates(context.getBundle(Constants.SYSTEM_BUNDLE_ID)
                .getDataFile("consort-config-" + selection.group)
                .toPath());
        reconciler = new Reconciler(
                selection,
                this,
                context.getProperty(Constants.FRAMEWORK_UUID),
                (pid, text) -> LOG.warn("{}", Reconciler.describe(pid, text)));
    }

    void open() throws IOException {
        for (Path file : states.files()) {
            try {
                reconciler.load(Files.readAllBytes(file));
            } catch (MalformedException e) {
                // The group has the versions too, and without a state this node can only seed.
                LOG.warn("{} is damaged, and is dropped: {}", file, e.getMessage());
                Files.delete(file);
            }
        }
        // Rank 0 is the first that may modify. Karaf's plugin for variables runs later.
        registration = Optional.of(context.registerService(
                new String[] {SynchronousConfigurationListener.class.getName(), ConfigurationPlugin.class.getName()},
                this,
                new Hashtable<>(Map.of(CM_RANKING, 0, "config.plugin.id", Selection.PID))));
        for (Configuration each : list(null)) {
            try {
                String pid = each.getPid();
                if (isSelected(pid, each.getFactoryPid())) {
                    ownWrites.read(each, held -> observe(pid, each.getFactoryPid(), Origin.FOUND, Optional.of(held)));
                }
            } catch (IllegalStateException deleted) {
                // The listener has seen the deletion.
            }
        }
    }

    void close() {
        registration.ifPresent(ServiceRegistration::unregister);
    }

    @Override
    public void configurationEvent(ConfigurationEvent event) {
        String pid = event.getPid();
        if (event.getType() == ConfigurationEvent.CM_LOCATION_CHANGED
                || pid.equals(writing.get())
                || !isSelected(pid, event.getFactoryPid())) {
            return;
        }
        ThreadNames.hiddenDuring(() -> read(event));
    }

    private boolean isSelected(String pid, @Nullable String factory) {
        return selection.sharesPid(pid) || factory != null && selection.sharesPid(factory);
    }

    private void read(ConfigurationEvent event) {
        String pid = event.getPid();
        try {
            Consumer<Optional<Map<String, Object>>> observer =
                    held -> observe(pid, event.getFactoryPid(), origin(), held);
            if (event.getType() == ConfigurationEvent.CM_DELETED) {
                observer.accept(Optional.empty());
            } else if (find(pid)
                    .filter(found -> ownWrites.read(found, held -> observer.accept(Optional.of(held))))
                    .isEmpty()) {
                reconciler.editDeleted(pid);
            }
            onChange.run();
        } catch (IOException | IllegalStateException e) {
            LOG.warn("{}", Reconciler.describe(pid, "an edit can't be read, and is not shared: " + e));
        }
    }

    private static Origin origin() {
        boolean isFileInstall = StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(frame -> frame.getClassName().startsWith("org.apache.felix.fileinstall.")));
        return isFileInstall ? Origin.FILE : Origin.CLIENT;
    }

    private void observe(
            String pid, @Nullable String factory, Origin origin, Optional<Map<String, Object>> properties) {
        if (factory == null || pid.startsWith(factory + "~")) {
            if (selection.sharesPid(pid)) {
                Optional<FileFacts> file = file(origin, properties.orElse(Map.of()));
                reconciler.observe(new Observation(pid, origin, properties, file));
                reconciler
                        .inspect(pid, local -> Optional.of(local.localKeys()))
                        .filter(keys -> !keys.isEmpty() && properties.isPresent())
                        .ifPresent(keys -> LOG.info("{}", Reconciler.describe(pid, keys + " stay at this node")));
            }
        } else if (properties.isPresent() && selection.sharesPid(factory)) {
            unnamed.put(
                    pid,
                    Reconciler.failure(
                            pid,
                            "it is not shared, because its generated PID means nothing to other nodes. Delete it, and"
                                    + " create it with a name: 'config set " + factory + "~NAME KEY=VALUE'"));
        } else {
            unnamed.remove(pid);
        }
    }

    private Optional<FileFacts> file(Origin origin, Map<String, Object> properties) {
        Object file = properties.get(LocalConfiguration.FILE_NAME);
        if (file == null) {
            return Optional.of(FileFacts.NONE);
        }
        // A client may add keys that the file does not have.
        Set<String> expected = properties.keySet().stream()
                .filter(key -> origin != Origin.CLIENT && !LocalConfiguration.isAutomatic(key))
                .collect(Collectors.toSet());
        String encoding = Objects.toString(context.getProperty("felix.fileinstall.configEncoding"), "ISO-8859-1");
        return FileFacts.read(file.toString(), encoding, expected);
    }

    @Override
    public void modifyConfiguration(@Nullable ServiceReference<?> receiver, Dictionary<String, Object> properties) {
        String pid = String.valueOf(properties.get(Constants.SERVICE_PID));
        // Karaf's commands ask without a receiver.
        reconciler
                .inspect(pid, receiver == null ? LocalConfiguration::editable : LocalConfiguration::effective)
                .filter(any -> receiver == null || reconciler.isWritable(pid))
                .ifPresent(effective -> {
                    Collections.list(properties.keys()).stream()
                            .filter(key -> !key.equals(Constants.SERVICE_PID)
                                    && !key.equals(ConfigurationAdmin.SERVICE_FACTORYPID))
                            .forEach(properties::remove);
                    effective.forEach(properties::put);
                });
    }

    @Override
    public void write(String pid, Optional<Map<String, Object>> properties, BooleanSupplier isCurrent)
            throws IOException {
        writing.set(pid);
        try {
            Optional<Configuration> target = properties.isPresent() ? Optional.of(obtain(pid)) : find(pid);
            if (target.isPresent()) {
                ownWrites.write(target.get(), properties, isCurrent);
            }
        } catch (ReadOnlyConfigurationException e) {
            throw new IOException("the configuration is read-only at this node: make its file writable", e);
        } finally {
            writing.remove();
        }
    }

    private Configuration obtain(String pid) throws IOException {
        String[] parts = pid.split("~", 2);
        if (parts.length == 1) {
            return admin.getConfiguration(pid, ANY_BUNDLE);
        }
        Configuration named = admin.getFactoryConfiguration(parts[0], parts[1], ANY_BUNDLE);
        if (named.getFactoryPid() == null) {
            // File Install and Karaf create a configuration without a factory when they look up a PID that is missing.
            named.delete();
            return admin.getFactoryConfiguration(parts[0], parts[1], ANY_BUNDLE);
        }
        return named;
    }

    @Override
    public void save(String pid, byte[] state) throws IOException {
        states.save(pid, state);
    }

    List<Problem> problems() {
        List<Problem> all = new ArrayList<>(reconciler.problems());
        all.addAll(unnamed.values());
        return all;
    }

    private Optional<Configuration> find(String pid) throws IOException {
        return list("(service.pid=" + pid.replaceAll("[\\\\*()]", "\\\\$0") + ")").stream()
                .findFirst();
    }

    private List<Configuration> list(@Nullable String filter) throws IOException {
        try {
            Configuration[] found = admin.listConfigurations(filter);
            return found == null ? List.of() : List.of(found);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("invalid filter", e);
        }
    }
}
