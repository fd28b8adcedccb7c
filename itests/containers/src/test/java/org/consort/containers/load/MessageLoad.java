package org.consort.containers.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.control.Change;
import org.consort.control.Control;
import org.consort.control.Decision;

/**
 * An application bundle that submits lines to the group as fast as a small window of pending requests allows, and
 * records the outcome of each line. It reuses its references to the group and to the model's API until the group
 * service is replaced.
 */
public final class MessageLoad extends Load {

    private static final int WINDOW = 16;
    private static final long PAUSE_NANOS = 1_000_000;

    private final Semaphore window = new Semaphore(WINDOW);
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();
    private final AtomicLong numbers = new AtomicLong();
    private volatile GroupHandle handle;

    /** A group, with the control API and the handler that this bundle uses in it. */
    private record GroupHandle(Group group, Control control, LogLines lines) {}

    public MessageLoad() {
        super("load");
    }

    @Override
    List<Runnable> tasks() {
        return List.of(this::run);
    }

    private void run() {
        while (runs) {
            GroupHandle handle = currentHandle();
            if (handle == null || !submits || handle.group().state() != Group.State.ACTIVE || !window.tryAcquire()) {
                LockSupport.parkNanos(PAUSE_NANOS);
                continue;
            }
            submit(handle, handle.group().self() + ":" + numbers.incrementAndGet());
        }
    }

    private void submit(GroupHandle handle, String line) {
        Change change = Change.of("lines", ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8)));
        try {
            Outcome.of(handle.control().submit(change)).whenComplete((conclusion, failure) -> {
                settled(line, conclusion, failure);
                window.release();
            });
        } catch (RuntimeException | LinkageError e) {
            count("threw " + e);
            window.release();
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void settled(String line, Outcome<Decision> conclusion, Throwable failure) {
        if (conclusion instanceof Outcome.Done) {
            acknowledged.add(line);
        } else if (conclusion instanceof Outcome.Unknown) {
            unknown.add(line);
        } else if (conclusion instanceof Outcome.NotExecuted<?> no) {
            count(no.reason() == Outcome.Reason.BUSY ? "busy" : no.reason() + " " + no.detail());
            LockSupport.parkNanos(PAUSE_NANOS);
        } else {
            count("failed " + failure);
        }
    }

    private GroupHandle currentHandle() {
        Group group = service(Group.class, "");
        GroupHandle now = handle;
        if (group == null || now != null && now.group() == group) {
            return now;
        }
        LogLines lines = new LogLines();
        Control control = group.get(Control.class);
        control.register("lines", lines);
        GroupHandle next = new GroupHandle(group, control, lines);
        handle = next;
        return next;
    }

    private static String change(Group group, ProtocolStack stack) {
        try {
            return Outcome.of(group.admin().changeStack(stack)).get().toString();
        } catch (InterruptedException | ExecutionException e) {
            return e.toString();
        }
    }

    /**
     * Adds this bundle's counters to the report. The command {@code stack PROTOCOL TRANSPORT} also changes the stack.
     */
    @Override
    void report(String command, Map<String, String> all) {
        GroupHandle now = handle;
        all.put("open", String.valueOf(WINDOW - window.availablePermits()));
        all.put("acknowledged", String.valueOf(acknowledged.size()));
        all.put("unknown", String.valueOf(unknown.size()));
        all.put("rejected", others.toString());
        all.put("busy", String.valueOf(others.getOrDefault("busy", 0L)));
        if (now != null && command.startsWith("stack ")) {
            String[] words = command.split(" ");
            ProtocolStack wanted = new ProtocolStack(words[1], words[2], Map.of());
            all.put("outcome", change(now.group(), wanted));
        }
        if (now != null) {
            List<String> lines = now.lines().all();
            Set<String> distinct = new HashSet<>(lines);
            all.put("lines", String.valueOf(lines.size()));
            all.put("digest", String.valueOf(lines.hashCode()));
            all.put("doubled", String.valueOf(lines.size() - distinct.size()));
            all.put(
                    "lost",
                    acknowledged.stream()
                                    .filter(line -> !distinct.contains(line))
                                    .count() + "");
            all.put("adopted", String.valueOf(now.lines().adopted()));
            all.put("state", now.group().state().name());
            all.put("why", now.group().stateDetail());
            all.put("self", now.group().self().toString());
            all.put("epoch", String.valueOf(now.group().epoch()));
            all.putAll(now.group().statistics().toMap());
        }
    }
}
