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
 * A configuration that Config Admin may have kept from the container's previous run. Components get it seconds before
 * File Install reads the file again, and File Install never notices that a file was deleted meanwhile.
 *
 * <p>Each configuration is checked once per run. A later difference from its file is an edit through Config Admin, and
 * must survive an update of the component's bundle. So the result is kept as a service of the system bundle.
 */
final class CachedCopy {

    private static final String CONFIRMED = "consort.configuration.confirmed";

    /**
     * It is called by reflection. If the API's bundle imported it, an update of Config Admin would refresh every
     * application.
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

    /** Empty if this version needs no check. */
    static Optional<CachedCopy> of(BundleContext context, ConfigurationVersion version) {
        return ConfigurationFile.of(context, version)
                .map(file -> new CachedCopy(context, version.pid(), file))
                .filter(copy -> copy.services(String.class.getName()).stream()
                        .noneMatch(mark -> copy.pid.equals(mark.getProperty(CONFIRMED))));
    }

    /** Records that the configuration is from this run. */
    void confirm() {
        context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION)
                .getBundleContext()
                .registerService(String.class, pid, FrameworkUtil.asDictionary(Map.of(CONFIRMED, pid)));
    }

    /**
     * Returns what Config Admin has now, which may be newer than the component's properties.
     *
     * @throws PostponedException if that is not what the file says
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
            // Karaf creates a configuration a moment before its file.
            missingSinceNanos = missingSinceNanos.or(() -> Optional.of(System.nanoTime()));
            if (System.nanoTime() - missingSinceNanos.orElseThrow() > GRACE_NANOS) {
                type.getMethod("delete").invoke(configuration);
            }
            throw new PostponedException("its cached copy to be dropped, because the file no longer exists");
        }
        // Configuration plugins change what components get, so the stored values are compared.
        ConfigurationVersion stored = version(type.getMethod("getProperties").invoke(configuration));
        if (!file.yields(stored.settings())) {
            throw file.unread();
        }
        return version(
                type.getMethod("getProcessedProperties", ServiceReference.class).invoke(configuration, admin));
    }

    @SuppressWarnings("unchecked") // As Configuration declares it.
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
