package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.consort.OutcomeUnknownException;

/**
 * The callers at this member whose calls of one service are in the log. The callers receive their outcomes in the order
 * of the calls, even if different replicas provide the outcomes. Accessed only on the group's thread.
 */
final class WaitingCallers {

    private final CallRouter router;
    private final NavigableMap<Long, PendingCall> callers = new TreeMap<>();

    /** The outcomes that are held back until the outcomes of all earlier calls have been delivered. */
    private final Map<Long, Runnable> outcomes = new HashMap<>();

    WaitingCallers(CallRouter router) {
        this.router = router;
    }

    boolean isEmpty() {
        return callers.isEmpty();
    }

    void add(long call, PendingCall caller) {
        callers.put(call, caller);
    }

    /**
     * Passes the result of a call to its caller. Does nothing unless a caller at this member is waiting for the call.
     */
    void answer(long call, ByteBuffer result) {
        PendingCall caller = callers.get(call);
        if (caller != null) {
            byte[] copy = ServiceOperation.copy(result);
            complete(call, () -> router.answer(caller, copy));
        }
    }

    /** Notifies the caller, if it is at this member, that the outcome of its call is unknown. */
    void lost(long call, String why) {
        PendingCall caller = callers.get(call);
        if (caller != null) {
            complete(call, () -> router.fail(caller, new OutcomeUnknownException(why)));
        }
    }

    void lostAll(String why) {
        while (!callers.isEmpty()) {
            lost(callers.firstKey(), why);
        }
    }

    private void complete(long call, Runnable outcome) {
        outcomes.putIfAbsent(call, outcome);
        while (!callers.isEmpty()) {
            Runnable next = outcomes.remove(callers.firstKey());
            if (next == null) {
                return;
            }
            callers.pollFirstEntry();
            next.run();
        }
    }
}
