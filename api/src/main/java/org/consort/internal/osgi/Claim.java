package org.consort.internal.osgi;

import java.util.Comparator;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceListener;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;

/**
 * A bundle's claim to something that only one bundle can run at a time, such as the transport of a configuration. Each
 * bundle publishes its claim as a service, so that all agree on the {@linkplain Provider highest version that works}.
 * Thread-safe.
 */
public final class Claim implements ProblemSource, AutoCloseable {

    private static final String KEY = "consort.claim";
    private static final String STATE = "consort.claim.state";

    /** The states are published by name, because another bundle may have its own copy of this class. */
    private enum State {
        CLOSED,
        OPEN,
        FAILED,
        WITHDRAWN
    }

    private record Rival(Provider provider, State state) {}

    private final BundleContext context;
    private final String key;
    private final String what;
    private final Provider own;
    private final Runnable onChange;
    private final ServiceListener listener;
    private final ServiceRegistration<?> registration;
    private final ServiceRegistration<ProblemSource> status;
    private volatile Optional<Object> running = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();

    /** Whether the failure lies in the bundle's own classes. */
    private volatile boolean isBroken;

    /**
     * Publishes the claim.
     *
     * @param key the same text in all bundles that compete
     * @param what the name in messages
     * @param onChange called when {@link #yieldsTo} or {@link #isBlocked} may have changed. It must not block
     */
    public Claim(BundleContext context, String key, String what, Runnable onChange) {
        this.context = context;
        this.key = key;
        this.what = what;
        this.own = Provider.of(context.getBundle());
        this.onChange = onChange;
        this.listener = event -> {
            if (isRival(event.getServiceReference())) {
                onChange.run();
            }
        };
        BiConsumer<Object, String> rejections = this::rejected;
        this.registration = context.registerService(BiConsumer.class.getName(), rejections, properties(State.CLOSED));
        this.status = context.registerService(ProblemSource.class, this, null);
        context.addServiceListener(listener);
    }

    /** Tells the claim that has opened this object, if there is one, that the object does not work. */
    @SuppressWarnings("unchecked") // Each claim is registered with this type.
    public static void reject(BundleContext context, Object opened, String why) {
        all(context).forEach(claim -> {
            if (context.getService(claim) instanceof BiConsumer<?, ?> rejections) {
                ((BiConsumer<Object, String>) rejections).accept(opened, why);
            }
            context.ungetService(claim);
        });
    }

    private void rejected(Object opened, String why) {
        if (running.filter(object -> object == opened).isPresent() && !rivals().isEmpty()) {
            failure = Optional.of(why);
            onChange.run();
        }
    }

    /**
     * Returns the bundle that is to run in place of this one, which then has to close what it runs. A bundle that has
     * failed tries again only when all others have failed too, or are gone.
     */
    public Optional<Provider> yieldsTo() {
        return rivals().stream()
                .map(Rival::provider)
                .filter(other -> failure.isPresent() || Provider.PREFERENCE.compare(other, own) < 0)
                .min(Provider.PREFERENCE);
    }

    /** Returns true if this bundle has to wait until another one has closed what it runs. */
    public boolean isBlocked() {
        return running.isEmpty() && rivals().stream().anyMatch(rival -> rival.state == State.OPEN);
    }

    /** Returns true if this bundle has failed, and has not run since. */
    public boolean hasFailed() {
        return failure.isPresent();
    }

    /** Records that this bundle runs the given object. */
    public void opened(Object object) {
        running = Optional.of(object);
        isBroken = false;
        failure = Optional.empty();
        publish(State.OPEN);
    }

    /** Records that this bundle has closed what it ran. */
    public void closed() {
        running = Optional.empty();
        publish(failure.isPresent() ? State.FAILED : State.CLOSED);
    }

    /** Records that this bundle runs nothing because of a failure, so that a lower version may try. */
    public void failed(Throwable cause) {
        isBroken = cause instanceof LinkageError;
        failure = Optional.of("it has thrown " + cause);
        closed();
    }

    private void publish(State state) {
        // Each event makes the other bundles try again, so two that keep failing must not repeat their state.
        if (!state.name().equals(registration.getReference().getProperty(STATE))) {
            registration.setProperties(properties(state));
        }
    }

    private Dictionary<String, Object> properties(State state) {
        return FrameworkUtil.asDictionary(Map.of(KEY, key, STATE, state.name()));
    }

    /** Returns the claims of the other bundles that have not failed. */
    private List<Rival> rivals() {
        return all(context)
                .filter(this::isRival)
                .map(claim -> new Rival(
                        Provider.of(claim.getBundle()), State.valueOf(String.valueOf(claim.getProperty(STATE)))))
                .filter(rival -> rival.state == State.CLOSED || rival.state == State.OPEN)
                .sorted(Comparator.comparing(Rival::provider, Provider.PREFERENCE))
                .toList();
    }

    private boolean isRival(ServiceReference<?> service) {
        return key.equals(service.getProperty(KEY)) && !context.getBundle().equals(service.getBundle());
    }

    private static Stream<ServiceReference<?>> all(BundleContext context) {
        try {
            return Stream.ofNullable(context.getServiceReferences(BiConsumer.class.getName(), "(" + KEY + "=*)"))
                    .flatMap(Stream::of);
        } catch (InvalidSyntaxException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Reports this bundle if its classes are broken, or if it has failed where a lower version works. Otherwise, the
     * cause may lie elsewhere.
     */
    @Override
    public List<Problem> problems() {
        Optional<String> why = failure;
        if (why.isEmpty()) {
            return List.of();
        }
        Optional<Provider> instead = rivals().stream()
                .filter(rival -> rival.state == State.OPEN && Provider.PREFERENCE.compare(own, rival.provider) < 0)
                .map(Rival::provider)
                .findFirst();
        return isBroken || instead.isPresent() ? List.of(own.rejected(what, why.get(), instead)) : List.of();
    }

    /** Withdraws the claim. The bundle must have closed what it ran. */
    @Override
    public void close() {
        context.removeServiceListener(listener);
        status.unregister();
        // Listeners are called before a service is unregistered, and might still find the claim.
        publish(State.WITHDRAWN);
        registration.unregister();
    }
}
