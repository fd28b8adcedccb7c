package org.consort.links;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.Claim;
import org.consort.internal.osgi.ManagedConfiguration;
import org.consort.internal.osgi.ModuleClasses;
import org.consort.internal.osgi.OpenGroup;
import org.consort.internal.osgi.PostponedException;
import org.consort.internal.osgi.Provider;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.spi.transport.TransportFactory;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;

/**
 * Manages the transport of one OSGi configuration. It keeps the transport open, and registered as a service whose
 * properties contain the transport's name and address. If a new version of the configuration is invalid, or its
 * transport can't be opened, the previous transport keeps running, and the {@code status} command reports why.
 *
 * <p>Two installed versions of a transport's bundle get the same configuration, but can't share a port. So only the
 * bundle whose {@link Claim} wins opens the transport. Thread-safe.
 */
public final class TransportService implements AutoCloseable {

    private static final Logger LOG = PlainTextLogger.of(TransportService.class);

    /** The setting for the name by which groups refer to the transport. The default is its type. */
    private static final String NAME = "name";

    private static final String NAME_PROPERTY = "consort.transport.name";
    private static final List<String> ZERO_IS_UNSET = List.of("loops", "handshake.ms");

    private record Version(String name, Map<String, String> settings) {
        boolean maySharePortWith(Version other) {
            String port = settings.getOrDefault("port", "0");
            String otherPort = other.settings.getOrDefault("port", "0");
            return port.equals(otherPort) || port.equals("0") || otherPort.equals("0");
        }
    }

    private record Running(Version version, Transport transport, ServiceRegistration<Transport> service) {}

    /**
     * A version of the configuration that has failed to replace the running version. Each replacement attempt pauses
     * the groups, so retries of this version leave the running transport open.
     *
     * @param isExposed true if the transport could be opened, but would have exposed an unprotected group to other
     *     machines
     */
    private record Failure(Version version, RuntimeException cause, boolean isExposed) {}

    private final BundleContext context;
    private final TransportFactory factory;
    private final ManagedConfiguration configuration;
    private final Claim claim;
    private Optional<Running> running = Optional.empty();
    private Optional<Failure> failure = Optional.empty();

    /** The version that ran when another bundle took over. It comes back if that bundle fails to open. */
    private Optional<Version> handedOver = Optional.empty();

    /**
     * Opens the transport and registers it, or reports why it can't. Call it when the component is activated.
     *
     * @param properties the properties of the component
     */
    public TransportService(BundleContext context, TransportFactory factory, Map<String, Object> properties) {
        this.context = context;
        this.factory = factory;
        configuration = new ManagedConfiguration(context, properties, this::apply, TransportService::log);
        String pid = String.valueOf(properties.get(Constants.SERVICE_PID));
        claim = new Claim(context, pid, "the transport " + pid, configuration::applySoon);
        configuration.apply();
    }

    /** Replaces the transport if its settings have changed. Call it from the component's {@code @Modified} method. */
    public void update(Map<String, Object> properties) {
        configuration.update(properties);
    }

    /** Unregisters the transport and closes it gracefully, which sends goodbye messages to its peers. */
    @Override
    public void close() {
        configuration.close();
        stop();
        claim.close();
    }

    private Optional<String> apply(Map<String, String> given) {
        Optional<Provider> other = claim.yieldsTo();
        if (other.isPresent()) {
            handedOver = running.map(Running::version).or(() -> handedOver);
            stop();
            handedOver = handedOver.filter(last -> !claim.isBlocked());
            return other.filter(any -> !claim.hasFailed())
                    .map(provider -> "is used by version " + provider.version() + " of " + provider.name());
        } else if (claim.isBlocked()) {
            throw new PostponedException("an older version of its bundle to close the transport");
        }
        try {
            return configure(given);
        } catch (RuntimeException | LinkageError e) {
            if (running.isEmpty()) {
                reopenOrFail(e);
            }
            throw e;
        }
    }

    private void reopenOrFail(Throwable cause) {
        try {
            handedOver.ifPresent(last -> register(last, open(last)));
        } catch (RuntimeException | LinkageError e) {
            // The caller reports the first failure.
            LOG.debug("the previous settings no longer work", e);
        }
        if (running.isEmpty()) {
            claim.failed(cause);
        }
    }

    private Optional<String> configure(Map<String, String> given) {
        Map<String, String> settings = withoutUnset(given);
        String name = Optional.ofNullable(settings.remove(NAME)).orElse(factory.type());
        Version next = new Version(name, settings);
        Optional<Version> previous = running.map(Running::version);
        failure = failure.filter(last -> last.version.equals(next)
                && (!last.isExposed || unprotectedGroup(name).isPresent()));
        if (previous.equals(Optional.of(next))) {
            return Optional.empty();
        }
        if (given.isEmpty() && (previous.isPresent() || configuration.isFileEmpty())) {
            throw new IllegalArgumentException(
                    "it is empty, and may be half written: set at least its address, such as 'port'");
        }
        validate(next);
        if (failure.isEmpty() && previous.filter(next::maySharePortWith).isPresent()) {
            replace(previous.orElseThrow(), next);
        } else {
            Transport opened = openBeside(next);
            stop();
            register(next, opened);
        }
        return Optional.empty();
    }

    private void validate(Version next) {
        ModuleClasses.check(factory.getClass());
        factory.validate(settings(next));
        if (running.map(Running::transport).orElse(null) instanceof ReplaceableTransport current) {
            current.validateSuccessor(settings(next));
        }
        running.filter(own -> !own.version.name.equals(next.name))
                .flatMap(own -> find(OpenGroup.class, NAME_PROPERTY, own.version.name))
                .ifPresent(group -> {
                    throw new IllegalArgumentException(
                            "the transport can't be renamed while group '" + group.getProperty("consort.group")
                                    + "' uses it: configure a second one, and move the group to that");
                });
        if (running.filter(own -> own.version.name.equals(next.name)).isEmpty()
                && find(Transport.class, NAME_PROPERTY, next.name).isPresent()) {
            throw new IllegalArgumentException(
                    "another transport has the name '" + next.name + "': set 'name' to a different one");
        }
    }

    /**
     * Closes the previous transport before it opens the next, because the port has to be released first. Reopens the
     * previous transport if the next transport fails to open.
     */
    private void replace(Version previous, Version next) {
        stop();
        try {
            register(next, open(next));
        } catch (RuntimeException e) {
            failure = failure.or(() -> Optional.of(new Failure(next, e, false)));
            register(previous, open(previous));
            throw e;
        }
    }

    private Transport openBeside(Version next) {
        if (failure.filter(Failure::isExposed).isPresent()) {
            throw failure.get().cause;
        }
        try {
            return open(next);
        } catch (RuntimeException e) {
            // Prefer the original failure, because this attempt may have failed only because the running transport
            // holds the port.
            throw failure.map(Failure::cause).orElse(e);
        }
    }

    private Transport open(Version version) {
        Transport transport = factory.open(settings(version));
        Optional<Object> group = unprotectedGroup(version.name);
        if (transport.isExposed() && group.isPresent()) {
            transport.close();
            RuntimeException refusal = new IllegalArgumentException("other machines could reach group '" + group.get()
                    + "', which is not protected: first set 'security' or 'security.unprotected' in the group's"
                    + " configuration; see docs/operations/security-levels.md");
            failure = Optional.of(new Failure(version, refusal, true));
            throw refusal;
        }
        return transport;
    }

    /**
     * Returns the name of a group that would refuse to run on this transport if other machines could reach it, or empty
     * if there is none.
     */
    private Optional<Object> unprotectedGroup(String transport) {
        return find(OpenGroup.class, "consort.transport.unexposed", transport)
                .map(group -> group.getProperty("consort.group"));
    }

    private <T> Optional<ServiceReference<T>> find(Class<T> type, String property, String value) {
        return references(type)
                .filter(service -> value.equals(service.getProperty(property)))
                .findFirst();
    }

    private <T> Stream<ServiceReference<T>> references(Class<T> type) {
        try {
            return context.getServiceReferences(type, null).stream();
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("no filter was given", e);
        }
    }

    private void register(Version version, Transport transport) {
        Map<String, String> properties = Map.of(
                "consort.transport",
                transport.type(),
                NAME_PROPERTY,
                version.name,
                "consort.address",
                transport.address());
        handedOver = Optional.empty();
        claim.opened(transport);
        running = Optional.of(new Running(
                version,
                transport,
                context.registerService(Transport.class, transport, FrameworkUtil.asDictionary(properties))));
    }

    private void stop() {
        running.ifPresent(last -> {
            running = Optional.empty();
            last.service.unregister();
            last.transport.close();
            claim.closed();
        });
    }

    private Settings settings(Version version) {
        return new Settings("transport " + factory.type(), version.settings);
    }

    /**
     * Returns the settings without those that count as not set: empty values, and the value 0 for settings where it has
     * no meaning.
     */
    static Map<String, String> withoutUnset(Map<String, String> given) {
        Map<String, String> settings = new TreeMap<>(given);
        settings.values().removeIf(String::isEmpty);
        ZERO_IS_UNSET.forEach(name -> settings.remove(name, "0"));
        return settings;
    }

    private static void log(Problem report) {
        if (report.isLasting()) {
            LOG.error("CONSORT-T203 {}", report.message());
        } else {
            LOG.info("{}", report.message());
        }
    }
}
