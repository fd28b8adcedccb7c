package org.consort.service;

import java.time.Instant;
import org.consort.Provisional;
import org.consort.Registration;
import org.jspecify.annotations.Nullable;

/**
 * The time of the call that a service's method is executing. It is the same at all replicas and in a replay, so an
 * {@code active} object uses it instead of a clock.
 */
@Provisional
public final class CallTime {

    private static final ThreadLocal<@Nullable Instant> CURRENT = new ThreadLocal<>();

    private CallTime() {}

    /**
     * Returns the time at which the call was made, in whole milliseconds by the clock of the calling node. For the
     * calls that change one service, it never goes back, unless the nodes' clocks differ by more than a minute.
     *
     * @throws IllegalStateException if this thread is not executing a method of a service, or if the group's version
     *     level of {@code services} is still 0
     */
    public static Instant now() {
        Instant time = CURRENT.get();
        if (time == null) {
            throw new IllegalStateException("this thread is not executing a call that has a time. Read the time on the"
                    + " thread of a service's method, and after an upgrade run 'consort versions raise'");
        }
        return time;
    }

    /**
     * Sets the time for this thread, until the same thread closes the registration. A unit test uses this to call an
     * object directly.
     */
    public static Registration set(Instant time) {
        Instant outer = CURRENT.get();
        CURRENT.set(time);
        return () -> CURRENT.set(outer);
    }
}
