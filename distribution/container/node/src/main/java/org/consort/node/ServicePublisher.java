package org.consort.node;

import java.util.Collection;
import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;

/**
 * Registers, updates and unregisters the OSGi services that applications use, on its own threads. The framework calls
 * service listeners, and therefore the methods of components, on the thread that makes such a change. That code may
 * block indefinitely, so the change must not be made on any thread that the node needs.
 *
 * <p>The changes are made in the order of the calls. A change that blocks delays the changes of other services by at
 * most a second. Thread-safe.
 */
final class ServicePublisher {

    private static final Logger LOG = PlainTextLogger.of(ServicePublisher.class);
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The time after which a change is reported as blocked. The callbacks of a group have the same threshold. */
    private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Executor THREADS = task -> Daemons.start(task, "consort-services");

    private final BundleContext bundles;
    private final Runnable whenBlockedChanges;
    private final Map<Service, String> blocked = new ConcurrentHashMap<>();
    private CompletableFuture<?> turn = CompletableFuture.completedFuture(true);

    /**
     * Creates a publisher.
     *
     * @param whenBlockedChanges runs when the result of {@link #blocked} may have changed; must not block
     */
    ServicePublisher(BundleContext bundles, Runnable whenBlockedChanges) {
        this.bundles = bundles;
        this.whenBlockedChanges = whenBlockedChanges;
    }

    /** Registers a service asynchronously. */
    Service register(Class<?> type, Object object, Map<String, String> properties) {
        Service service = new Service(type.getName(), object);
        service.setProperties(properties);
        return service;
    }

    /**
     * Returns a future that completes when each change requested so far has either been made or has blocked for its
     * time limit.
     */
    synchronized CompletableFuture<?> settled() {
        return turn;
    }

    /**
     * Unregisters services asynchronously, and waits for that up to a time limit. Does not wait for a service whose
     * earlier change is blocked.
     */
    void unregister(Collection<Service> services, long limitNanos) {
        CompletableFuture<?>[] gone = services.stream()
                .map(service -> {
                    CompletableFuture<?> done = service.unregister();
                    return blocked.containsKey(service) ? settled() : done;
                })
                .toArray(CompletableFuture<?>[]::new);
        Blocking.awaitUninterruptibly(CompletableFuture.allOf(gone), Math.max(TURN_NANOS, limitNanos));
    }

    /** Returns a message that names the code that is blocking a change, or empty if no change is blocked. */
    Optional<String> blocked() {
        return blocked.values().stream().sorted().findFirst();
    }

    /** Returns the name of the application method that the framework has called on the given thread. */
    private static String calledMethod(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .takeWhile(frame -> !frame.getClassName().matches("org\\.(apache\\.felix|eclipse\\.osgi|osgi)\\..*"))
                .filter(frame -> !frame.getClassName().matches("(java|jdk|sun)\\..*"))
                .reduce((inner, outer) -> outer)
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .orElse("a component or a service listener");
    }

    /** One published service. The methods of this class do not block. */
    final class Service {
        private final String type;
        private final Object object;
        private Optional<Map<String, String>> wanted = Optional.empty();
        private CompletableFuture<?> last = CompletableFuture.completedFuture(true);
        private boolean isQueued;

        /** This field and the next are accessed only by the tasks that apply changes, which run one after the other. */
        private Optional<Map<String, String>> published = Optional.empty();

        private @Nullable ServiceRegistration<?> registration;

        private Service(String type, Object object) {
            this.type = type;
            this.object = object;
        }

        void setProperties(Map<String, String> properties) {
            change(Optional.of(properties));
        }

        CompletableFuture<?> unregister() {
            return change(Optional.empty());
        }

        private CompletableFuture<?> change(Optional<Map<String, String>> next) {
            synchronized (ServicePublisher.this) {
                if (!next.equals(wanted) && !isQueued) {
                    isQueued = true;
                    CompletableFuture<Void> done =
                            CompletableFuture.allOf(turn, last).thenRunAsync(this::applyAndWatch, THREADS);
                    last = done;
                    turn = turn.thenCompose(
                            mine -> done.copy().completeOnTimeout(null, TURN_NANOS, TimeUnit.NANOSECONDS));
                }
                wanted = next;
                return last;
            }
        }

        private void applyAndWatch() {
            Optional<Map<String, String>> next;
            synchronized (ServicePublisher.this) {
                isQueued = false;
                next = wanted;
            }
            Thread thread = Thread.currentThread();
            CompletableFuture<Boolean> returned = new CompletableFuture<>();
            CompletableFuture<Void> watched = returned.completeOnTimeout(false, BLOCKED_NANOS, TimeUnit.NANOSECONDS)
                    .thenAccept(isInTime -> {
                        if (!isInTime) {
                            reportBlocked(thread);
                        }
                    });
            try {
                apply(next);
            } catch (IllegalStateException e) {
                // The node's bundle has stopped, and the framework has unregistered its services.
                LOG.debug("service={} is gone", type, e);
            } catch (RuntimeException | LinkageError e) {
                LOG.error("CONSORT-H723 service={} can't be registered or changed", type, e);
            } finally {
                returned.complete(true);
                Blocking.join(watched);
                if (blocked.remove(this) != null) {
                    whenBlockedChanges.run();
                }
            }
        }

        private void apply(Optional<Map<String, String>> next) {
            if (next.equals(published)) {
                return;
            }
            published = next;
            if (registration == null) {
                if (next.isPresent()) {
                    registration = bundles.registerService(type, object, new Hashtable<>(next.get()));
                }
            } else if (next.isPresent()) {
                registration.setProperties(new Hashtable<>(next.get()));
            } else {
                registration.unregister();
            }
        }

        private void reportBlocked(Thread thread) {
            String message = calledMethod(thread) + " blocks an event of the service " + type
                    + ", so other components may be waiting for that event. Move the blocking code to another thread";
            LOG.warn("CONSORT-H722 {}", message);
            blocked.put(this, message);
            whenBlockedChanges.run();
        }
    }
}
