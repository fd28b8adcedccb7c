package org.consort.services.osgi;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.Registration;
import org.consort.internal.Daemons;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;

/**
 * An OSGi service that is to be replicated, as its properties describe it.
 *
 * @param type the service's interface
 * @param object the service object
 */
record ExportedService(
        Class<?> type,
        Object object,
        String group,
        String name,
        String algorithm,
        boolean stateless,
        Optional<String> release) {

    private static final String EXPORTED = "service.exported.";
    static final String INTERFACES = EXPORTED + "interfaces";
    static final String CONFIGS = EXPORTED + "configs";
    static final String CONFIG = "consort.";
    static final String FRAMEWORK = "endpoint.framework.uuid";
    static final String SERVICE_ID = "endpoint.service.id";
    static final String GROUP = "consort.group";
    static final String NAME = "consort.service";
    static final String STATELESS = "consort.service.stateless";
    static final String RELEASE = "consort.service.release";

    private static final int ENDPOINT_THREADS = 64;
    private static final int IDLE_SECONDS = 2;

    /** The service properties that the OSGi framework itself sets on every service. */
    private static final Set<String> OF_FRAMEWORK =
            Set.of(Constants.OBJECTCLASS, Constants.SERVICE_ID, Constants.SERVICE_BUNDLEID, Constants.SERVICE_SCOPE);

    /**
     * Returns the service's own properties, which are copied to its proxies. Properties whose names begin with a dot
     * are private and are left out.
     */
    static Map<String, Object> properties(ServiceReference<?> reference, String framework) {
        Map<String, Object> own = new HashMap<>(FrameworkUtil.asMap(reference.getProperties()));
        own.keySet()
                .removeIf(key -> key.startsWith(".")
                        || key.regionMatches(true, 0, EXPORTED, 0, EXPORTED.length())
                        || OF_FRAMEWORK.contains(key));
        own.put(Intents.PROVIDED, Intents.provided(reference::getProperty).toArray(String[]::new));
        own.put(FRAMEWORK, framework);
        own.put(SERVICE_ID, reference.getProperty(Constants.SERVICE_ID));
        return own;
    }

    /**
     * Reads the properties of a service.
     *
     * @throws IllegalArgumentException if a property is invalid; the message names the property and its valid values
     */
    static ExportedService of(Object object, Function<String, @Nullable Object> properties) {
        String algorithm = strings(properties.apply(CONFIGS)).stream()
                .filter(config -> config.startsWith(CONFIG))
                .map(config -> config.substring(CONFIG.length()))
                .findFirst()
                .orElse(ServiceSpec.ACTIVE);
        Object group = properties.apply(GROUP);
        if (group == null) {
            throw notExported(object, GROUP + " is missing: it names the group whose members replicate the service");
        }
        checkIntents(object, properties);
        Class<?> type = type(object, properties);
        Object name = properties.apply(NAME);
        return new ExportedService(
                type,
                object,
                group.toString(),
                name == null ? defaultName(object, type) : name.toString(),
                algorithm,
                "true".equals(String.valueOf(properties.apply(STATELESS))),
                Optional.ofNullable(properties.apply(RELEASE)).map(Object::toString));
    }

    /**
     * Reads the properties of a service that names no configuration type, and so was written for any distribution
     * provider. Such a service is not replicated: each of its exported interfaces becomes an endpoint that this one
     * object serves.
     *
     * @param id identifies the service uniquely across all nodes
     * @throws IllegalArgumentException if a property is invalid; the message names the property
     */
    static List<ExportedService> endpoints(
            Object object, Function<String, @Nullable Object> properties, String defaultGroup, String id) {
        checkIntents(object, properties);
        String group = String.valueOf(Objects.requireNonNullElse(properties.apply(GROUP), defaultGroup));
        List<ExportedService> endpoints = new ArrayList<>();
        for (Class<?> type : exported(object, properties)) {
            String name = ServiceSpec.ENDPOINT_PREFIX + id + "."
                    + Integer.toHexString(type.getName().hashCode());
            endpoints.add(
                    new ExportedService(type, object, group, name, ServiceSpec.HOT_STANDBY, true, Optional.empty()));
        }
        if (endpoints.isEmpty()) {
            throw notExported(object, INTERFACES + " names none of the interfaces with which it is registered");
        }
        return endpoints;
    }

    private static void checkIntents(Object object, Function<String, @Nullable Object> properties) {
        Intents.timeout(properties);
        List<String> missing = Intents.missing(properties);
        if (!missing.isEmpty()) {
            throw notExported(
                    object,
                    "it requires the intents " + missing + ", but Consort implements only " + Intents.BASIC + " and "
                            + Intents.ASYNC);
        }
    }

    private static String defaultName(Object object, Class<?> type) {
        String name = type.getName().replace('$', '.');
        if (!name.matches("[A-Za-z0-9._]{1,64}")) {
            throw notExported(
                    object,
                    NAME + " is missing, and '" + name
                            + "' is not a valid name: set it to 1 to 64 characters of [A-Za-z0-9._-]");
        }
        return name;
    }

    /**
     * Registers the object with the group's services, or updates its properties if it is already registered.
     *
     * @param objects supplies fresh objects, if the OSGi service has the prototype scope
     */
    Registration register(Services services, Map<String, Object> properties, Optional<Prototypes> objects) {
        return services.register(spec(type, properties, objects));
    }

    private <T> ServiceSpec<T> spec(Class<T> as, Map<String, Object> properties, Optional<Prototypes> objects) {
        return new ServiceSpec<>(
                as,
                name,
                as.cast(object),
                objects.<Supplier<? extends T>>map(prototypes -> () -> as.cast(prototypes.next())),
                algorithm,
                stateless,
                Optional.empty(),
                properties,
                release,
                stateless && name.startsWith(ServiceSpec.ENDPOINT_PREFIX)
                        ? Optional.of(endpointThreads())
                        : Optional.empty());
    }

    /** Each endpoint has its own threads, so that a slow one delays no other. They end when they are idle. */
    private Executor endpointThreads() {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                ENDPOINT_THREADS,
                ENDPOINT_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> Daemons.create(task, "consort-endpoint-" + type.getSimpleName()));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    private static Class<?> type(Object object, Function<String, @Nullable Object> properties) {
        List<Class<?>> found = exported(object, properties);
        if (found.size() != 1) {
            throw notExported(
                    object,
                    INTERFACES + " is " + strings(properties.apply(INTERFACES)) + ", which names " + found.size()
                            + " interfaces of " + strings(properties.apply(Constants.OBJECTCLASS))
                            + "; it must name one");
        }
        return found.get(0);
    }

    private static List<Class<?>> exported(Object object, Function<String, @Nullable Object> properties) {
        List<String> wanted = strings(properties.apply(INTERFACES));
        List<String> offered = strings(properties.apply(Constants.OBJECTCLASS));
        return interfaces(object.getClass()).stream()
                .filter(each ->
                        offered.contains(each.getName()) && (wanted.contains("*") || wanted.contains(each.getName())))
                .toList();
    }

    private static List<Class<?>> interfaces(Class<?> type) {
        Stream<Class<?>> own = Arrays.stream(type.getInterfaces());
        Stream<Class<?>> above = type.getSuperclass() == null ? Stream.of() : Stream.of(type.getSuperclass());
        return Stream.concat(
                        type.isInterface() ? Stream.of(type) : Stream.of(),
                        Stream.concat(own, above).flatMap(each -> interfaces(each).stream()))
                .distinct()
                .toList();
    }

    static List<String> strings(@Nullable Object value) {
        if (value instanceof String[] several) {
            return List.of(several);
        } else if (value instanceof Iterable<?> several) {
            List<String> all = new ArrayList<>();
            several.forEach(each -> all.add(String.valueOf(each)));
            return all;
        }
        return value == null ? List.of() : List.of(value.toString());
    }

    private static IllegalArgumentException notExported(Object object, String what) {
        return new IllegalArgumentException("service " + object.getClass().getName() + " is not exported: " + what);
    }
}
