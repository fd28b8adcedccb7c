package org.consort.host.base.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Registration;
import org.consort.View;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * The listeners that are registered with one group. It also remembers the latest view and state for new listeners, and
 * how far messages were delivered, so that gaps can be reported. Thread-safe; reading needs no lock, because every
 * change creates a new list.
 */
public final class Listeners {

    private static final Logger LOG = PlainTextLogger.of(Listeners.class);

    /** The index of the first entry of a log, which is the view that contains only the bootstrap node. */
    private static final long BOOTSTRAP_INDEX = 1;

    private volatile List<Entry> all = List.of();
    private volatile List<GroupListener> ofMessages = List.of();
    private Optional<View> view = Optional.empty();
    private Optional<Group.State> state = Optional.empty();
    private String stateWhy = "";
    /**
     * The log index up to which messages were delivered to the listeners, by any incarnation. Used only on the group's
     * thread.
     */
    private long deliveredIndex;

    /** The timeline to which {@code deliveredIndex} refers. Used only on the group's thread. */
    private long deliveredTimeline;

    /** One registration of a listener. The same listener can be registered several times. */
    private static final class Entry {
        final GroupListener listener;
        final boolean wantsMessages;

        Entry(GroupListener listener) {
            this.listener = listener;
            this.wantsMessages = listener.wantsMessages();
        }
    }

    /**
     * Adds a listener until the registration is closed. Propagates any exception from
     * {@link GroupListener#wantsMessages}.
     */
    public Registration add(GroupListener listener) {
        Entry entry = new Entry(listener);
        change(entries -> entries.add(entry));
        return () -> change(entries -> entries.remove(entry));
    }

    private synchronized void change(Consumer<List<Entry>> how) {
        List<Entry> changed = new ArrayList<>(all);
        how.accept(changed);
        all = List.copyOf(changed);
        ofMessages = changed.stream()
                .filter(entry -> entry.wantsMessages)
                .map(entry -> entry.listener)
                .toList();
    }

    /** Notifies all listeners of a new view. Must be called on the callback thread. */
    public void view(View next) {
        view = Optional.of(next);
        each(l -> l.onView(next));
    }

    /** Notifies all listeners of a new state. Must be called on the callback thread. */
    public void state(Group.State next, String why) {
        state = Optional.of(next);
        stateWhy = why;
        each(l -> l.onState(next, why));
    }

    /** Notifies a new listener of the latest view and state. Must be called on the callback thread. */
    public void catchUp(GroupListener listener) {
        if (all.stream().anyMatch(entry -> entry.listener == listener)) {
            view.ifPresent(last -> call(listener, l -> l.onView(last)));
            state.ifPresent(last -> call(listener, l -> l.onState(last, stateWhy)));
        }
    }

    /**
     * Returns the current listeners that want to receive messages. If there are none, the caller need not copy any
     * message.
     */
    public List<GroupListener> now() {
        return ofMessages;
    }

    /**
     * Returns true if the log's messages up to the given index were already delivered to the listeners. Must be called
     * on the group's thread.
     */
    public boolean haveReceived(long index) {
        return index <= deliveredIndex;
    }

    /**
     * Returns the index up to which the log's messages were delivered to the listeners. Must be called on the group's
     * thread.
     */
    public long receivedIndex() {
        return deliveredIndex;
    }

    /**
     * Records that the messages up to the given log position were delivered to the listeners. Must be called on the
     * group's thread.
     */
    public void receivedUpTo(long timeline, long index) {
        deliveredTimeline = timeline;
        deliveredIndex = index;
    }

    /**
     * Records that delivery continues after the given log position. Notifies the listeners of a gap, unless their last
     * message was at exactly that position. Must be called on the group's thread.
     */
    public void continueAfter(long timeline, long index, Callbacks callbacks) {
        long after = deliveredIndex;
        boolean continues = after == 0 ? index <= BOOTSTRAP_INDEX : index == after && timeline == deliveredTimeline;
        List<GroupListener> to = ofMessages;
        if (!continues && !to.isEmpty()) {
            callbacks.execute(() -> to.forEach(listener -> call(listener, l -> l.onGap(after, index))));
        }
        receivedUpTo(timeline, index);
    }

    /** Applies the call to all listeners. Must be called on the callback thread. */
    public void each(Consumer<GroupListener> call) {
        for (Entry entry : all) {
            call(entry.listener, call);
        }
    }

    /** Calls one listener. An exception that it throws is logged, and does not affect the other listeners. */
    public static void call(GroupListener listener, Consumer<GroupListener> call) {
        try {
            call.accept(listener);
        } catch (Throwable e) {
            LOG.error("CONSORT-H102 a group listener failed; the group continues", e);
        }
    }
}
