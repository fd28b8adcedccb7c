package org.consort.models;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.spi.ThreadRole;
import org.consort.spi.ValueFuture;
import org.jspecify.annotations.Nullable;

/**
 * Limits this node's unfinished calls, for a state machine that refuses calls when too many are open. That refusal
 * comes after the call has returned, so it can't slow the caller down. A full window refuses the call at once instead,
 * and the host makes the caller wait. Thread-safe.
 */
public final class CallWindows {

    /** A number of calls, and their total size. */
    public record Size(long calls, long bytes) {

        /** Returns one member's share of a limit that applies to the whole group. */
        public Size perMember(Group group) {
            int members = group.state() == Group.State.ACTIVE || group.state() == Group.State.BLOCKED
                    ? group.view().size()
                    : 1;
            return new Size(calls / members, bytes / members);
        }

        private @Nullable Size plus(Size more) {
            return calls + more.calls == 0 ? null : new Size(calls + more.calls, bytes + more.bytes);
        }
    }

    private final Group group;
    private final Map<String, Size> unfinished = new ConcurrentHashMap<>();

    /** Creates the windows of one model. */
    public CallWindows(Group group) {
        this.group = group;
    }

    /**
     * Makes a call, unless its window is full. An empty window admits any call. A callback is never refused here,
     * because it can't wait, and the state machine may still have room.
     *
     * @param window names the calls that share a limit, such as {@code calls of service 'orders'}
     */
    public <T> CompletableFuture<T> admit(String window, Size limit, int bytes, Supplier<CompletableFuture<T>> call) {
        Size own = new Size(1, bytes);
        Size all = unfinished.merge(window, own, Size::plus);
        if (all != null
                && all.calls > 1
                && (all.calls > limit.calls || all.bytes > limit.bytes)
                && ThreadRole.mayWait()) {
            release(window, bytes);
            return ValueFuture.failed(
                    new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "this node has too many unfinished " + window));
        }
        CompletableFuture<T> result;
        try {
            result = call.get();
        } catch (RuntimeException | Error e) {
            release(window, bytes);
            throw e;
        }
        boolean isPending = !result.isDone();
        result.handle((value, thrown) -> {
            release(window, bytes);
            if (isPending && thrown != null) {
                reportIfBusy(thrown);
            }
            return null;
        });
        return result;
    }

    private void release(String window, int bytes) {
        unfinished.merge(window, new Size(-1, -bytes), Size::plus);
    }

    private void reportIfBusy(Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (cause instanceof NotExecutedException refusal && refusal.reason() == Outcome.Reason.BUSY) {
            group.spi().reportRefusal(refusal);
        }
    }
}
