package org.consort.simulation;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.View;
import org.consort.spi.model.Entry;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.abstraction.OrderedEntry;

/** Flaws that are planted in equilibrium agreement. */
enum EquilibriumFlaw {
    /** No flaw. */
    NONE,
    /** One member's report counts for all. */
    LEARNS_FROM_ONE,
    /** One member keeps its part of joined values to itself. */
    KEEPS_NAMES,
    /** One member reports a greater number than it has. */
    ADDS_MASS,
    /** One member moves outside the range of the proposals. */
    STEPS_TOO_FAR;

    private static final int HEAD = 9;
    private static final int NUMBER = HEAD + 8 + 1 + 8 + 8;
    private static final int INPUT = HEAD + 9;
    private static final int VALUE = INPUT + 8;
    private static final double FAR = 1_000;
    private static final String ONE = "b";

    /** What a machine receives in place of this. */
    List<Entry> onReceive(Entry entry, View view) {
        if (this != LEARNS_FROM_ONE || entry.isLocal() || entry.length() == NUMBER) {
            return List.of(entry);
        }
        ByteBuffer bytes = copy(entry.payload());
        return view.members().stream()
                .<Entry>map(member -> new OrderedEntry(entry.index(), member, false, bytes))
                .toList();
    }

    private static ByteBuffer copy(ByteBuffer payload) {
        return ByteBuffer.allocate(payload.remaining())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(payload.duplicate())
                .flip();
    }

    /** What a member sends in place of this. */
    private ByteBuffer onSend(ByteBuffer message) {
        ByteBuffer bytes = copy(message);
        boolean isNumber = bytes.limit() == NUMBER;
        if (this == KEEPS_NAMES && !isNumber) {
            // No names, and no nodes that proposed them.
            return ByteBuffer.allocate(HEAD + 8).put(bytes.slice(0, HEAD)).rewind();
        } else if (this == ADDS_MASS && isNumber && bytes.getDouble(INPUT) != 0) {
            return bytes.putDouble(INPUT, bytes.getDouble(INPUT) + 1);
        } else if (this == STEPS_TOO_FAR && isNumber && bytes.getDouble(VALUE) != 0) {
            return bytes.putDouble(VALUE, bytes.getDouble(VALUE) + FAR);
        }
        return message;
    }

    /** The context as the flawed machine uses it. */
    StateMachineContext inject(StateMachineContext context) {
        if (this == NONE || !context.group().self().name().equals(ONE)) {
            return context;
        }
        return new ForwardingContext(context) {
            @Override
            public CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level) {
                return super.submit(level == Delivery.BEST_EFFORT ? onSend(payload) : payload, level);
            }
        };
    }
}
