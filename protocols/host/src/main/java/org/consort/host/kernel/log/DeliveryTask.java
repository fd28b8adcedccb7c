package org.consort.host.kernel.log;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.host.base.runtime.Listeners;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.submission.Submission;
import org.consort.spi.model.StateMachine;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;

/**
 * Delivers one block to the application: messages to listeners, outcomes to submitters. It is filled on the group's
 * thread and runs once on the callback thread. There is one task and one copy per block, however many entries the block
 * has.
 */
public final class DeliveryTask implements Runnable {

    private static final int REASSEMBLED = -1;

    private final MemberId sender;
    private final Delivery level;
    private final long epoch;
    private final long firstIndex;
    private final boolean inLog;

    private List<GroupListener> listeners = List.of();
    private ByteBuffer copy = StateMachine.NOTHING;
    private int copiedFrom;

    /**
     * Three ints for each message: its position in the block, its offset in the copy or {@link #REASSEMBLED}, and its
     * length, which is negative if an id precedes the message.
     */
    private int[] messages = new int[0];

    private int messageCount;
    private List<byte[]> reassembled = List.of();
    private long reassembledBytes;

    private @Nullable Submission<?>[] futures = new Submission<?>[0];
    private @Nullable ByteBuffer[] results = new ByteBuffer[0];
    private Map<Integer, Outcome<ByteBuffer>> earlier = Map.of();

    public DeliveryTask(MemberId sender, Delivery level, long epoch, long firstIndex) {
        this.sender = sender;
        this.level = level;
        this.epoch = epoch;
        this.firstIndex = firstIndex;
        this.inLog = level == Delivery.ATOMIC;
    }

    /**
     * Sets the submissions that wait for their outcomes, by position in the block. Called if this member has submitted
     * the block.
     */
    public void answers(@Nullable Submission<?>[] waiting) {
        futures = waiting;
    }

    /** Stores the result that the model has returned for the entry at the given position. */
    public void result(int position, ByteBuffer result) {
        if (!result.hasRemaining()) {
            return;
        }
        if (results.length == 0) {
            results = new ByteBuffer[futures.length];
        }
        results[position] = result;
    }

    /** Records the outcome of the message at the given position, whose ID an earlier message has used. */
    public void earlier(int position, Outcome<ByteBuffer> outcome) {
        if (earlier.isEmpty()) {
            earlier = new HashMap<>();
        }
        earlier.put(position, outcome);
    }

    /** Returns true if the block is atomic, so that each of its entries has its own index in the log. */
    public boolean isInLog() {
        return inLog;
    }

    /** Adds the entry at the given position and offset of the block as a message for the listeners. */
    public void message(Block block, List<GroupListener> to, int position, int offset) {
        if (copy.capacity() == 0) {
            byte[] bytes = new byte[block.length()];
            copiedFrom = block.offset();
            block.slab().bytes().get(copiedFrom, bytes);
            copy = ByteBuffer.wrap(bytes);
        }
        ByteBuffer bytes = block.slab().bytes();
        int length = Entries.length(bytes, offset);
        boolean once = Entries.target(bytes, offset) == Entries.ONCE_TARGET;
        begin(block, to);
        add(position, offset + Entries.HEADER - copiedFrom, once ? -length : length);
    }

    /**
     * Adds a large message for the listeners, which the fragment at the given position has completed. This task takes
     * ownership of the array.
     */
    public void reassembled(Block block, List<GroupListener> to, int position, byte[] message, boolean once) {
        if (reassembled.isEmpty()) {
            reassembled = new ArrayList<>();
        }
        reassembled.add(message);
        reassembledBytes += message.length;
        begin(block, to);
        add(position, REASSEMBLED, once ? -message.length : message.length);
    }

    private void begin(Block block, List<GroupListener> to) {
        if (listeners.isEmpty()) {
            listeners = to;
            messages = new int[3 * block.entries()];
        }
    }

    private void add(int position, int offset, int length) {
        messages[messageCount++] = position;
        messages[messageCount++] = offset;
        messages[messageCount++] = length;
    }

    /** Returns true if there is nothing to deliver. */
    public boolean isEmpty() {
        return listeners.isEmpty() && futures.length == 0;
    }

    /** Returns the approximate memory that this task holds, in bytes. */
    public long heldBytes() {
        return copy.capacity() + reassembledBytes + 64L * futures.length;
    }

    @Override
    public void run() {
        Iterator<byte[]> wholes = reassembled.iterator();
        for (int i = 0; i < messageCount; i += 3) {
            int offset = messages[i + 1];
            int length = messages[i + 2];
            ByteBuffer payload =
                    offset == REASSEMBLED ? ByteBuffer.wrap(wholes.next()) : copy.slice(offset, Math.abs(length));
            deliverMessage(messages[i], payload, length < 0);
        }
        for (int i = 0; i < futures.length; i++) {
            Submission<?> future = futures[i];
            Outcome<ByteBuffer> repeated = earlier.isEmpty() ? null : earlier.get(i);
            if (future != null && repeated != null) {
                future.finish(repeated);
            } else if (future != null) {
                future.acknowledge(receipt(i), result(i));
            }
        }
    }

    /**
     * Fails the block's submissions with an unknown outcome, because the member has failed while applying the block.
     */
    public void unknown(String why) {
        for (Submission<?> future : futures) {
            if (future != null) {
                future.fail(new Outcome.Unknown<>(why));
            }
        }
    }

    private void deliverMessage(int position, ByteBuffer payload, boolean once) {
        Optional<String> id = once ? Optional.of(id(payload)) : Optional.empty();
        Message message = new Message(sender, level, receipt(position), once ? payload.slice() : payload, id);
        for (int i = 0; i < listeners.size(); i++) {
            Listeners.call(listeners.get(i), listener -> listener.onMessage(message));
        }
    }

    private static String id(ByteBuffer payload) {
        byte[] id = new byte[payload.get() & 0xff];
        payload.get(id);
        return new String(id, StandardCharsets.US_ASCII);
    }

    private Receipt receipt(int position) {
        return new Receipt(epoch, inLog ? firstIndex + position : firstIndex);
    }

    private ByteBuffer result(int position) {
        ByteBuffer result = position < results.length ? results[position] : null;
        return result == null ? StateMachine.NOTHING : result.asReadOnlyBuffer();
    }
}
