package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that all listeners that watch the same key range receive the same events in the same order. A listener may
 * miss events only if it is notified of the gap. Not thread-safe.
 */
public final class WatchCompleteness {

    /** The notifications of one listener. */
    public static final class Listener {
        private final String name;
        private final List<Notification> all = new ArrayList<>();

        private Listener(String name) {
            this.name = name;
        }

        /** Records a notification of a write. */
        public void changed(long revision, String what) {
            all.add(new Notification(revision, revision, what));
        }

        /**
         * Records a notification that the listener missed the revisions after {@code after}, up to and including
         * {@code to}.
         */
        public void compacted(long after, long to) {
            all.add(new Notification(after + 1, to, ""));
        }
    }

    /** The notification of a write, or of a gap in the revisions if {@code what} is empty. */
    private record Notification(long from, long to, String what) {}

    private final List<Listener> listeners = new ArrayList<>();
    private final Map<Long, String> writesByRevision = new TreeMap<>();

    /** Adds a listener. It is checked from its first notification on. */
    public Listener listener(String name) {
        Listener listener = new Listener(name);
        listeners.add(listener);
        return listener;
    }

    /** Records an acknowledged write, whether or not a listener was notified of it. */
    public void wrote(long revision, String what) {
        writesByRevision.put(revision, what);
    }

    /** Returns the total number of notifications of all listeners. */
    public int size() {
        return listeners.stream().mapToInt(listener -> listener.all.size()).sum();
    }

    /** Returns a description of the first violation, or empty if there is none. */
    public Optional<String> violation() {
        for (Listener listener : listeners) {
            for (Notification notification : listener.all) {
                String other = notification.what().isEmpty()
                        ? null
                        : writesByRevision.putIfAbsent(notification.from(), notification.what());
                if (other != null && !other.equals(notification.what())) {
                    return Optional.of(
                            listener.name + " was notified of " + notification + ", but the change was " + other);
                }
            }
        }
        return listeners.stream().map(this::missed).flatMap(Optional::stream).findFirst();
    }

    private Optional<String> missed(Listener listener) {
        long last = -1;
        for (Notification notification : listener.all) {
            if (last >= 0 && !notification.what().isEmpty() && notification.from() <= last) {
                return Optional.of(listener.name + " was notified of " + notification + " after " + last);
            }
            for (long due : writesByRevision.keySet()) {
                if (last >= 0 && due > last && due < notification.from()) {
                    return Optional.of(listener.name + " was not notified of " + due + ", " + writesByRevision.get(due)
                            + ": it saw " + last + ", then " + notification);
                }
            }
            last = notification.to();
        }
        return Optional.empty();
    }
}
