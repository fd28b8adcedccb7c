package org.consort.host.base.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Registration;
import org.consort.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A group's listeners. Thread-safe; reading costs nothing, since every change creates a new list. */
public final class Listeners {

    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    /** The first entry of a log is the bootstrap node's view. */
    private static final long BOOTSTRAP_INDEX = 1;

    private volatile List<Entry> all = List.of();
    private volatile List<GroupListener> ofMessages = List.of();
    private Optional<View> view = Optional.empty();
    private Optional<Group.State> state = Optional.empty();
    private String stateWhy = "";
    /** The log index up to which messages were delivered, by any incarnation. Group's thread. */
    private long deliveredIndex;

    /** The timeline of the history in which that index is. Group's thread. */
    private long deliveredTimeline;

    /** A registration. The same listener can have several. */
    private static final class Entry {
        final GroupListener listener;
        final boolean wantsMessages;

        Entry(GroupListener listener) {
            this.listener = listener;
            this.wantsMessages = listener.wantsMessages();
        }
    }

    /** Adds a listener until the registration is closed. Throws what {@link GroupListener#wantsMessages} throws. */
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

    /** Notifies all listeners of a view. On the callback thread. */
    public void view(View next) {
        view = Optional.of(next);
        each(l -> l.onView(next));
    }

    /** Notifies all listeners of a state. On the callback thread. */
    public void state(Group.State next, String why) {
        state = Optional.of(next);
        stateWhy = why;
        each(l -> l.onState(next, why));
    }

    /** Gives a new listener the latest view and state. On the callback thread. */
    public void catchUp(GroupListener listener) {
        if (all.stream().anyMatch(entry -> entry.listener == listener)) {
            view.ifPresent(last -> call(listener, l -> l.onView(last)));
            state.ifPresent(last -> call(listener, l -> l.onState(last, stateWhy)));
        }
    }

    /** The current listeners that want messages: if there are none, no message is copied. */
    public List<GroupListener> now() {
        return ofMessages;
    }

    /** Whether the listeners were given the log's messages up to this index. Group's thread. */
    public boolean haveReceived(long index) {
        return index <= deliveredIndex;
    }

    /** The index up to which the listeners were given the log's messages. Group's thread. */
    public long receivedIndex() {
        return deliveredIndex;
    }

    /** The listeners were given the messages up to this position. Group's thread. */
    public void receivedUpTo(long timeline, long index) {
        deliveredTimeline = timeline;
        deliveredIndex = index;
    }

    /**
     * The listeners are about to get what follows this position. Reports a gap, unless they are at that position.
     * Group's thread.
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

    /** Calls all listeners. On the callback thread. */
    public void each(Consumer<GroupListener> call) {
        for (Entry entry : all) {
            call(entry.listener, call);
        }
    }

    /** Calls one listener. An exception that it throws does not affect the others. */
    public static void call(GroupListener listener, Consumer<GroupListener> call) {
        try {
            call.accept(listener);
        } catch (Throwable e) {
            LOG.error("CONSORT-H102 a group listener failed; the group continues", e);
        }
    }
}
