package org.consort.demo;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.control.ChangeExecution;
import org.consort.control.InlineHandler;

/**
 * A text to which each change adds a line. Each line is added once: a duplicate is refused and counted. Written on the
 * group's thread, and read on any thread.
 */
final class TextState implements InlineHandler {

    /** The result of a change that has added its line. */
    static final byte ADDED = 1;

    /** The result of a change whose line is a duplicate and was not added. */
    static final byte DOUBLE = 2;

    private final ConcurrentMap<Integer, byte[]> lines = new ConcurrentHashMap<>();
    private final AtomicLong duplicates = new AtomicLong();
    private final DeliveryGaps gaps;

    TextState(DeliveryGaps gaps) {
        this.gaps = gaps;
    }

    /** Encodes the argument of a change that adds a line. */
    static ByteBuffer argument(int number, byte[] text) {
        return ByteBuffer.allocate(Integer.BYTES + text.length)
                .putInt(number)
                .put(text)
                .flip();
    }

    @Override
    public ByteBuffer apply(ChangeExecution execution) {
        ByteBuffer argument = execution.argument();
        int number = argument.getInt();
        byte[] text = new byte[argument.remaining()];
        argument.get(text);
        gaps.delivered(System.nanoTime());
        boolean added = lines.putIfAbsent(number, text) == null;
        if (!added) {
            duplicates.incrementAndGet();
        }
        return ByteBuffer.wrap(new byte[] {added ? ADDED : DOUBLE});
    }

    @Override
    public ByteBuffer snapshot() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(duplicates.get());
            out.writeInt(lines.size());
            for (int number : numbers().stream().toArray()) {
                byte[] text = text(number);
                out.writeInt(number);
                out.writeInt(text.length);
                out.write(text);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    @Override
    public void restore(ByteBuffer state) {
        gaps.interrupted();
        lines.clear();
        duplicates.set(state.hasRemaining() ? state.getLong() : 0);
        int count = state.hasRemaining() ? state.getInt() : 0;
        for (int i = 0; i < count; i++) {
            int number = state.getInt();
            byte[] text = new byte[state.getInt()];
            state.get(text);
            lines.put(number, text);
        }
    }

    int size() {
        return lines.size();
    }

    long duplicates() {
        return duplicates.get();
    }

    boolean has(int number) {
        return lines.containsKey(number);
    }

    /** Returns the line numbers of all lines that this copy of the text contains. */
    BitSet numbers() {
        BitSet numbers = new BitSet();
        lines.keySet().forEach(numbers::set);
        return numbers;
    }

    /** Returns a line, or empty if the text does not have it. */
    byte[] text(int number) {
        return lines.getOrDefault(number, new byte[0]);
    }
}
