package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that all listeners of the same range receive the same events in the same order. A listener may miss events only if it is notified
 * of the gap. Not thread-safe.
 */
public final class WatchCompleteness {

    /** The notifications of one listener. */
    public static final class Listener {
        private final String name;
        private final List<Heard> all = new ArrayList<>();

        private Listener(String name) {
            this.name = name;
        }

        /** Records a notification of a write. */
        public void changed(long revision, String what) {
            all.add(new Heard(revision, revision, what));
        }

        /** Records a notification that the listener missed the revisions after {@code after}, up to and including {@code to}. */
        public void compacted(long after, long to) {
            all.add(new Heard(after + 1, to, ""));
        }
    }

    /** A write; or a gap, if it says nothing. */
    private record Heard(long from, long to, String what) {}

    private final List<Listener> listeners = new ArrayList<>();
    private final Map<Long, String> truth = new TreeMap<>();

    /** Adds a listener. It is checked from its first notification on. */
    public Listener listener(String name) {
        Listener listener = new Listener(name);
        listeners.add(listener);
        return listener;
    }

    /** Records an acknowledged write, whether or not a listener was notified of it. */
    public void wrote(long revision, String what) {
        truth.put(revision, what);
    }

    /** How many notifications there were. */
    public int size() {
        return listeners.stream().mapToInt(listener -> listener.all.size()).sum();
    }

    /** Returns a description of the first violation, or empty if there is none. */
    public Optional<String> violation() {
        for (Listener listener : listeners) {
            for (Heard heard : listener.all) {
                String other = heard.what().isEmpty() ? null : truth.putIfAbsent(heard.from(), heard.what());
                if (other != null && !other.equals(heard.what())) {
                    return Optional.of(listener.name + " was notified of " + heard + ", but the change was " + other);
                }
            }
        }
        return listeners.stream().map(this::missed).flatMap(Optional::stream).findFirst();
    }

    private Optional<String> missed(Listener listener) {
        long last = -1;
        for (Heard heard : listener.all) {
            if (last >= 0 && !heard.what().isEmpty() && heard.from() <= last) {
                return Optional.of(listener.name + " was notified of " + heard + " after " + last);
            }
            for (long due : truth.keySet()) {
                if (last >= 0 && due > last && due < heard.from()) {
                    return Optional.of(listener.name + " was not notified of " + due + ", " + truth.get(due)
                            + ": it saw " + last + ", then " + heard);
                }
            }
            last = heard.to();
        }
        return Optional.empty();
    }
}
