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

/** Bugs that tests plant in equilibrium agreement to verify that the checkers detect them. */
enum EquilibriumFlaw {
    /** The correct implementation, without a planted bug. */
    NONE,
    /** A report from one member is treated as if every member had sent it. */
    LEARNS_FROM_ONE,
    /** One member sends empty reports instead of its part of a joined value. */
    KEEPS_NAMES,
    /** One member reports an input that is higher than its real input, which distorts the mean. */
    ADDS_MASS,
    /** One member reports a value outside the range of the proposals. */
    STEPS_TOO_FAR;

    private static final int HEAD = 9;
    private static final int NUMBER = HEAD + 8 + 1 + 8 + 8;
    private static final int INPUT = HEAD + 9;
    private static final int VALUE = INPUT + 8;
    private static final double FAR = 1_000;
    private static final String ONE = "b";

    /** Returns the entries that the flawed state machine receives instead of this entry. */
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

    /** Returns the message that the flawed member sends instead of this message. */
    private ByteBuffer onSend(ByteBuffer message) {
        ByteBuffer bytes = copy(message);
        boolean isNumber = bytes.limit() == NUMBER;
        if (this == KEEPS_NAMES && !isNumber) {
            // Send a report that contains no names and no proposing nodes.
            return ByteBuffer.allocate(HEAD + 8).put(bytes.slice(0, HEAD)).rewind();
        } else if (this == ADDS_MASS && isNumber && bytes.getDouble(INPUT) != 0) {
            return bytes.putDouble(INPUT, bytes.getDouble(INPUT) + 1);
        } else if (this == STEPS_TOO_FAR && isNumber && bytes.getDouble(VALUE) != 0) {
            return bytes.putDouble(VALUE, bytes.getDouble(VALUE) + FAR);
        }
        return message;
    }

    /** Returns the context, wrapped so that the state machine exhibits this flaw. */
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
