package org.consort.jfr;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import jdk.jfr.FlightRecorder;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.Registration;
import org.consort.View;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Records a group's infrequent events with Java Flight Recorder. Its listener does not subscribe to messages, so it
 * adds no per-message cost. The timestamp of an event is the time at which the group's callback thread reported it.
 */
public final class EventRecorder {

    private static final Logger LOG = PlainTextLogger.of(EventRecorder.class);

    private EventRecorder() {}

    /**
     * Records the events of a group until the returned registration is closed. The JVM must have the module
     * {@code jdk.jfr}.
     */
    public static Registration record(Group group) {
        Listener listener = new Listener(group.name());
        Registration listening = group.listen(listener);
        return () -> {
            listening.close();
            listener.endBlocked();
        };
    }

    /**
     * Emits an event, and logs a warning if that fails with a linkage error. During a recording, the JVM inserts calls
     * to its internal packages into the event classes, and an OSGi framework may hide those packages.
     */
    private static void emit(Runnable event) {
        try {
            // The first use of an event class loads Flight Recorder. On a busy machine, that holds up the group's
            // callbacks for seconds, so it is left to whoever starts a recording.
            if (FlightRecorder.isInitialized()) {
                event.run();
            }
        } catch (LinkageError e) {
            LOG.warn(
                    "an event could not be written to Java Flight Recorder: {}. In a custom OSGi framework, set"
                            + " org.osgi.framework.bootdelegation=jdk.jfr.internal,jdk.jfr.internal.*",
                    e.toString());
        }
    }

    private static final class Listener implements GroupListener {
        private final String group;
        private final AtomicReference<@Nullable GroupBlockedEvent> blocked = new AtomicReference<>();
        private Optional<View> lastView = Optional.empty();

        Listener(String group) {
            this.group = group;
        }

        @Override
        public boolean wantsMessages() {
            return false;
        }

        @Override
        public void onView(View view) {
            // A listener may receive its first view twice.
            if (lastView.filter(view::equals).isEmpty()) {
                lastView = Optional.of(view);
                emit(() -> ViewInstalledEvent.emit(group, view));
            }
        }

        @Override
        public void onSuspicion(MemberId member, boolean suspected, String why) {
            emit(() -> SuspicionEvent.emit(group, member, suspected, why));
        }

        @Override
        public void onStackPause(ProtocolStack stack, long epoch, Duration pause) {
            emit(() -> StackChangedEvent.emit(group, epoch, stack.toString(), pause.toNanos() / 1_000));
        }

        @Override
        public void onState(Group.State state, String why) {
            if (state != Group.State.BLOCKED) {
                endBlocked();
            } else if (blocked.get() == null) {
                emit(() -> blocked.set(GroupBlockedEvent.begun(group, why)));
            }
        }

        /** Ends and records the current {@code GroupBlocked} event, if there is one. May be called from any thread. */
        void endBlocked() {
            GroupBlockedEvent event = blocked.getAndSet(null);
            if (event != null) {
                emit(() -> event.commit());
            }
        }
    }
}
