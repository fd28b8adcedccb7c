package org.consort.internal.osgi;

import java.nio.file.Files;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/**
 * Checks a configuration that Config Admin may have cached from the container's previous run against its file.
 * Components receive the cached copy seconds before File Install reads the file again, and File Install never notices
 * that a file was deleted while the container was stopped.
 *
 * <p>Each configuration is checked only once per run of the container. If it differs from its file later, it was edited
 * through Config Admin, and that edit must survive an update of the component's bundle. The result of the check is
 * therefore stored as a service of the system bundle.
 */
final class CachedCopy {

    private static final String CONFIRMED = "consort.configuration.confirmed";

    /**
     * The class name of Config Admin, which is called by reflection. If the API bundle imported its package, an update
     * of Config Admin would refresh every application.
     */
    private static final String ADMIN = "org.osgi.service.cm.ConfigurationAdmin";

    private static final long GRACE_NANOS = 3_000_000_000L;

    private final BundleContext context;
    private final String pid;
    private final ConfigurationFile file;
    private Optional<Long> missingSinceNanos = Optional.empty();

    private CachedCopy(BundleContext context, String pid, ConfigurationFile file) {
        this.context = context;
        this.pid = pid;
        this.file = file;
    }

    /**
     * Returns a checker for this version of a configuration, or empty if the version has no file or was already checked
     * in this run.
     */
    static Optional<CachedCopy> of(BundleContext context, ConfigurationVersion version) {
        return ConfigurationFile.of(context, version)
                .map(file -> new CachedCopy(context, version.pid(), file))
                .filter(copy -> copy.services(String.class.getName()).stream()
                        .noneMatch(mark -> copy.pid.equals(mark.getProperty(CONFIRMED))));
    }

    /** Records that the configuration is up to date in this run of the container, so that it is not checked again. */
    void confirm() {
        context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION)
                .getBundleContext()
                .registerService(String.class, pid, FrameworkUtil.asDictionary(Map.of(CONFIRMED, pid)));
    }

    /**
     * Returns Config Admin's current version of the configuration, which may be newer than the component's properties.
     *
     * @throws PostponedException if that version does not match the file
     */
    ConfigurationVersion current() {
        ServiceReference<?> admin =
                services(ADMIN).stream().findFirst().orElseThrow(() -> new PostponedException("Config Admin"));
        try {
            Object[] found = (Object[]) admin.getBundle()
                    .loadClass(ADMIN)
                    .getMethod("listConfigurations", String.class)
                    .invoke(context.getService(admin), "(service.pid=" + pid.replaceAll("[\\\\*()]", "\\\\$0") + ")");
            if (found == null) {
                throw new PostponedException("Config Admin");
            }
            return check(found[0], admin);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "Config Admin has failed: " + Objects.requireNonNullElse(e.getCause(), e), e);
        } finally {
            context.ungetService(admin);
        }
    }

    private ConfigurationVersion check(Object configuration, ServiceReference<?> admin)
            throws ReflectiveOperationException {
        Class<?> type = admin.getBundle().loadClass("org.osgi.service.cm.Configuration");
        if (Files.notExists(file.path())) {
            // Allow a grace period before deleting the configuration, because Karaf creates a configuration shortly
            // before it writes the file.
            missingSinceNanos = missingSinceNanos.or(() -> Optional.of(System.nanoTime()));
            if (System.nanoTime() - missingSinceNanos.orElseThrow() > GRACE_NANOS) {
                type.getMethod("delete").invoke(configuration);
            }
            throw new PostponedException("its cached copy to be dropped, because the file no longer exists");
        }
        // Compare the file with the stored values, because configuration plugins modify the values that components
        // receive.
        ConfigurationVersion stored = version(type.getMethod("getProperties").invoke(configuration));
        if (!file.yields(stored.settings())) {
            throw file.unread();
        }
        return version(
                type.getMethod("getProcessedProperties", ServiceReference.class).invoke(configuration, admin));
    }

    @SuppressWarnings("unchecked") // The cast is safe, because Configuration declares this return type.
    private static ConfigurationVersion version(Object properties) {
        return ConfigurationVersion.of(FrameworkUtil.asMap((Dictionary<String, ?>) properties));
    }

    private List<ServiceReference<?>> services(String type) {
        try {
            ServiceReference<?> @Nullable [] found = context.getAllServiceReferences(type, null);
            return found == null ? List.of() : List.of(found);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("no filter was given", e);
        }
    }
}
