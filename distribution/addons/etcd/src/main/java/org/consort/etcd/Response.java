package org.consort.etcd;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A response message that may be too large to build in memory. It consists of a head, which is the message without one
 * of its fields, and the items of that field, which may be computed while they are sent. Must be used by one thread at
 * a time.
 */
final class Response<M extends Message> {

    private final M head;
    private final int field;
    private final List<? extends Response<?>> items;
    private long size = -1;

    /** Writes a response in a wire format, such as protobuf or JSON. */
    interface Encoder {

        /**
         * Writes the beginning of a part, up to its items. A part is the whole response or one of its nested items.
         *
         * @param parent the part that contains this part; empty for the whole response
         */
        void begin(Response<?> part, Optional<Response<?>> parent) throws IOException;

        /** Writes the end of a part (the whole response or a nested item), after the part's items. */
        default void end(Response<?> part, boolean isWhole) throws IOException {}
    }

    /**
     * Creates a response from its head and its items.
     *
     * @param field the number of the protobuf field that holds the items
     */
    Response(M head, int field, List<? extends Response<?>> items) {
        this.head = head;
        this.field = field;
        this.items = items;
    }

    static <M extends Message> Response<M> of(M message) {
        return new Response<>(message, 0, List.of());
    }

    M head() {
        return head;
    }

    boolean hasItems() {
        return !items.isEmpty();
    }

    FieldDescriptor field() {
        return head.getDescriptorForType().findFieldByNumber(field);
    }

    /** Returns the size of the protobuf encoding, in bytes. The first invocation computes all items. */
    long size() {
        if (size < 0) {
            size = head.getSerializedSize();
            for (Response<?> item : items) {
                size += CodedOutputStream.computeTagSize(field)
                        + CodedOutputStream.computeUInt64SizeNoTag(item.size())
                        + item.size();
            }
        }
        return size;
    }

    /** Builds the complete response message in memory, with all its items. */
    M message() {
        return builtUpTo(Long.MAX_VALUE).head;
    }

    /**
     * Returns an equivalent response whose items are merged into its head, or this response unchanged if the items are
     * larger than {@code maxBytes}.
     */
    @SuppressWarnings("unchecked") // The cast is safe, because a message's builder builds messages of the same type.
    Response<M> builtUpTo(long maxBytes) {
        if (!hasItems()) {
            return this;
        }
        Message.Builder whole = head.toBuilder();
        FieldDescriptor target = field();
        long bytes = 0;
        for (Response<?> item : items) {
            Response<?> built = item.builtUpTo(maxBytes - bytes);
            bytes += built.head.getSerializedSize();
            if (built.hasItems() || bytes > maxBytes) {
                return this;
            }
            whole = target.isRepeated()
                    ? whole.addRepeatedField(target, built.head)
                    : whole.setField(target, built.head);
        }
        return of((M) whole.build());
    }

    /** A position in a response that is being sent. */
    static final class Cursor {

        private record Level(Response<?> part, Iterator<? extends Response<?>> items) {}

        private final Response<?> whole;
        private final Deque<Level> levels = new ArrayDeque<>();
        private boolean hasBegun;

        Cursor(Response<?> whole) {
            this.whole = whole;
        }

        Response<?> whole() {
            return whole;
        }

        boolean isAtEnd() {
            return hasBegun && levels.isEmpty();
        }

        /**
         * Advances the cursor by one step, which encodes either the beginning or the end of one part of the response.
         */
        void advance(Encoder encoder) {
            Level level = levels.peek();
            try {
                if (level != null && !level.items().hasNext()) {
                    encoder.end(levels.pop().part(), levels.isEmpty());
                    return;
                }
                hasBegun = true;
                Response<?> part = level == null ? whole : level.items().next();
                encoder.begin(part, level == null ? Optional.empty() : Optional.of(level.part()));
                levels.push(new Level(part, part.items.iterator()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
