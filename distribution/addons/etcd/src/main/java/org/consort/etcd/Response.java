package org.consort.etcd;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.ListIterator;
import java.util.Optional;

/**
 * A message that may be too large to build. It consists of a head, and the items of one further field, which may be
 * computed while they are sent. One thread at a time.
 */
final class Response<M extends Message> {

    private final M head;
    private final int field;
    private final List<? extends Response<?>> items;
    private long size = -1;

    /** Writes a response in some format. */
    interface Encoder {

        /**
         * Writes what precedes the items of a part.
         *
         * @param parent empty for the whole response
         * @param isFirst whether it is the first item of its parent
         */
        void begin(Response<?> part, Optional<Response<?>> parent, boolean isFirst) throws IOException;

        /** Writes what follows the items. */
        default void end(Response<?> part, boolean isWhole) {}
    }

    /** @param field the number of the field that has the items */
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

    /** The size as protobuf, in bytes. The first call computes all items. */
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

    /** Builds the whole message. */
    M message() {
        return builtUpTo(Long.MAX_VALUE).head;
    }

    /** The same response with everything in its head, unless the items are larger than this. */
    @SuppressWarnings("unchecked") // A message's builder builds its own type.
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

        private record Level(Response<?> part, ListIterator<? extends Response<?>> items) {}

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

        /** Writes the beginning or the end of one part. */
        void advance(Encoder encoder) {
            Level level = levels.peek();
            if (level != null && !level.items().hasNext()) {
                encoder.end(levels.pop().part(), levels.isEmpty());
                return;
            }
            hasBegun = true;
            boolean isFirst = level == null || !level.items().hasPrevious();
            Response<?> part = level == null ? whole : level.items().next();
            try {
                encoder.begin(part, level == null ? Optional.empty() : Optional.of(level.part()), isFirst);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            levels.push(new Level(part, part.items.listIterator()));
        }
    }
}
