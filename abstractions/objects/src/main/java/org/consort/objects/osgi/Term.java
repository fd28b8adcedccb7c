package org.consort.objects.osgi;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.consort.objects.osgi.Singleton.State;
import org.jspecify.annotations.Nullable;

/**
 * Finds the singletons that did not start when this node became their leader. Declarative Services activates them while
 * the condition is being registered. If it can't find a class or a method, it only logs that, and leaves the component
 * satisfied. Create a term when the registration has returned. Not thread-safe.
 */
final class Term {

    private final long beganNanos = System.nanoTime();
    private @Nullable Set<String> unstarted;

    /** Returns the singletons as they were at the given time, with those that did not start marked as failed. */
    List<Singleton> correct(List<Singleton> singletons, long seenNanos) {
        if (seenNanos - beganNanos < 0) {
            return singletons;
        }
        Set<String> before = unstarted;
        Set<String> still = singletons.stream()
                .filter(each -> each.state() == State.SATISFIED)
                .map(Singleton::identity)
                .filter(identity -> before == null || before.contains(identity))
                .collect(Collectors.toSet());
        unstarted = still;
        return singletons.stream()
                .map(each -> still.contains(each.identity())
                        ? new Singleton(
                                each.name(),
                                each.identity(),
                                State.FAILED,
                                "Declarative Services can't find its class or its activate method; see the log",
                                each.restart())
                        : each)
                .toList();
    }
}
