package org.consort.ratis;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import org.consort.spi.protocol.Block;

/**
 * This member's commands that are not applied yet. This class sends them to the leader, and resends them whenever a
 * command may have been lost.
 */
final class PendingCommands {

    /**
     * The maximum number of commands in flight. It is small because each entry is expensive in Ratis, and the host
     * packs larger blocks while the window is full.
     */
    static final int WINDOW = 4;

    private static final long REJECTED_RETRY_NANOS = 10_000_000;
    private static final int MAX_DOUBLINGS = 3;

    private final Queue<Command> commands = new ArrayDeque<>();
    private final int origin;
    private final long timeoutNanos;
    private long lastNumber;
    private long sentNumber;
    private long resendNanos = Long.MAX_VALUE;
    private int attempts;

    PendingCommands(int origin, long timeoutNanos) {
        this.origin = origin;
        this.timeoutNanos = timeoutNanos;
    }

    boolean hasRoom() {
        return commands.size() < WINDOW;
    }

    boolean contains(Class<? extends Command.Operation> kind) {
        return commands.stream().map(Command::operation).anyMatch(kind::isInstance);
    }

    void add(Command.Operation operation) {
        if (operation instanceof Command.Deliver deliver) {
            deliver.block().slab().retain();
        }
        commands.add(new Command(origin, ++lastNumber, operation));
    }

    /** Forgets the commands up to this number, because they have been applied. */
    void applied(long number, long nowNanos) {
        while (!commands.isEmpty() && commands.element().number() <= number) {
            if (commands.remove().operation() instanceof Command.Deliver deliver) {
                deliver.block().slab().release();
            }
            attempts = 0;
            resendNanos = commands.isEmpty() ? Long.MAX_VALUE : nowNanos + timeoutNanos;
        }
    }

    /** Passes the commands that are due to {@code leader}, and stops when that predicate returns false. */
    void send(Predicate<byte[]> leader, long nowNanos) {
        for (Command command : commands) {
            if (command.number() > sentNumber) {
                if (command.number() >= commands.element().number() + WINDOW || !leader.test(command.encode())) {
                    return;
                }
                sentNumber = command.number();
                resendNanos = Math.min(resendNanos, nowNanos + (timeoutNanos << attempts));
            }
        }
    }

    /** Marks all commands as unsent, so that they are sent again. */
    void rewind() {
        sentNumber = 0;
        resendNanos = Long.MAX_VALUE;
    }

    /**
     * Schedules an early resend after the leader has rejected a command. Usually the leader has just been elected and
     * is not ready yet.
     */
    void rejected(long nowNanos) {
        attempts = 0;
        resendNanos = Math.min(resendNanos, nowNanos + REJECTED_RETRY_NANOS);
    }

    void deadline(long nowNanos) {
        if (nowNanos >= resendNanos) {
            attempts = Math.min(MAX_DOUBLINGS, attempts + 1);
            rewind();
        }
    }

    long nextDeadlineNanos() {
        return resendNanos;
    }

    /** Forgets all commands, and passes their blocks to the caller. */
    List<Block> takeBlocks() {
        List<Block> blocks = new ArrayList<>();
        while (!commands.isEmpty()) {
            if (commands.remove().operation() instanceof Command.Deliver deliver) {
                blocks.add(deliver.block());
            }
        }
        return blocks;
    }
}
