package org.consort.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Group;
import org.consort.Health.Problem;
import org.consort.Registration;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ProblemCode;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;

/** Forwards the chosen topics while Event Admin and the group are there, and reports lost events. Thread-safe. */
final class EventForwarder {

    private static final Logger LOG = PlainTextLogger.of(EventForwarder.class);
    private static final String SUBJECT = "forwarding of events";
    private static final long NOTICE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Loss(long timeNanos, String why) {}

    private final Selection selection;
    private final ServiceTracker<Object, Handler> admins;
    private final AtomicLong losses = new AtomicLong();
    private volatile Optional<Loss> lastLoss = Optional.empty();
    private volatile Optional<EventTable> table = Optional.empty();

    private record Handler(Object admin, Registration registration) {}

    EventForwarder(BundleContext bundles, Selection selection) {
        this.selection = selection;
        admins = new ServiceTracker<>(bundles, "org.osgi.service.event.EventAdmin", null) {
            @Override
            public Handler addingService(ServiceReference<Object> reference) {
                return new Handler(
                        bundles.getService(reference),
                        EventAdminBridge.subscribe(bundles, selection.topics, EventForwarder.this::send));
            }

            @Override
            public void removedService(ServiceReference<Object> reference, Handler handler) {
                handler.registration().close();
                bundles.ungetService(reference);
            }
        };
    }

    void open() {
        admins.open();
    }

    /** Uses a group whose table exists, until the registration is closed. */
    Registration connect(Group group) {
        EventTable events = new EventTable(group, selection);
        Registration watch = events.receive(this::post, this::lose);
        table = Optional.of(events);
        return () -> {
            table = Optional.empty();
            watch.close();
        };
    }

    private void send(String topic, Map<String, Object> properties) {
        try {
            var unused = table.orElseThrow(() -> new IllegalStateException("this node is not in the group"))
                    .send(topic, properties)
                    .exceptionally(failure -> {
                        lose("an event of " + topic + " may not have been forwarded: " + failure.getMessage());
                        return null;
                    });
        } catch (RuntimeException e) {
            lose("an event of " + topic + " was not forwarded: " + e.getMessage());
        }
    }

    private void post(String topic, Map<String, Object> properties) {
        Optional.ofNullable(admins.getService())
                .ifPresentOrElse(
                        handler -> EventAdminBridge.post(handler.admin(), topic, properties),
                        () -> lose("an event of " + topic + " arrived while Event Admin was not running"));
    }

    private void lose(String why) {
        losses.incrementAndGet();
        boolean isFirst = recentLoss().isEmpty();
        lastLoss = Optional.of(new Loss(System.nanoTime(), why));
        // A log entry can be an event itself, so logging each loss could loop.
        if (isFirst) {
            LOG.warn("{}: {}. The status counts further losses", SUBJECT, why);
        }
    }

    private Optional<Loss> recentLoss() {
        return lastLoss.filter(loss -> System.nanoTime() - loss.timeNanos() < NOTICE_NANOS);
    }

    List<Problem> problems() {
        if (admins.isEmpty()) {
            return List.of(ProblemCode.COMPONENT_WAITING.of(
                    SUBJECT, SUBJECT + " waits for Event Admin: install it, or remove 'topics' from " + Selection.PID));
        }
        return recentLoss()
                .map(loss -> ProblemCode.COMPONENT_LIMITED.of(
                        SUBJECT, SUBJECT + " has failed " + losses.get() + " times. Last, " + loss.why()))
                .stream()
                .toList();
    }

    void close() {
        admins.close();
    }
}
