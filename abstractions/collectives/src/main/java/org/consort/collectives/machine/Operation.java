package org.consort.collectives.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import org.consort.collectives.Collectives;
import org.consort.collectives.Reduction;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The arguments of a collective call that must be the same at all members.
 *
 * @param reduction {@code SUM} if the operation has none
 * @param root 0 if the operation has none
 */
record Operation(Kind kind, ElementType type, Reduction reduction, int root) {

    enum Kind {
        BARRIER,
        BROADCAST,
        SCATTER,
        GATHER,
        ALL_GATHER,
        REDUCE,
        ALL_REDUCE
    }

    static Operation read(ByteReader in) {
        return new Operation(
                constant(Kind.values(), in),
                constant(ElementType.values(), in),
                constant(Reduction.values(), in),
                in.getInt(0, Collectives.SIZE_LIMIT - 1));
    }

    static <E> E constant(E[] values, ByteReader in) {
        int ordinal = in.getByte();
        in.check(ordinal < values.length, "an unknown constant");
        return values[ordinal];
    }

    void write(ByteWriter out) {
        out.putByte(kind.ordinal())
                .putByte(type.ordinal())
                .putByte(reduction.ordinal())
                .putInt(root);
    }

    boolean reduces() {
        return kind == Kind.REDUCE || kind == Kind.ALL_REDUCE;
    }

    boolean hasRoot() {
        return kind != Kind.BARRIER && kind != Kind.ALL_GATHER && kind != Kind.ALL_REDUCE;
    }

    /** Returns the byte offset at which a rank's part of the scattered data begins. */
    int partOffset(int lengthBytes, int rank, int size) {
        return (int) ((long) (lengthBytes / type.bytes) * rank / size) * type.bytes;
    }

    /**
     * Computes one member's result from the data of all members. The result is a list of arrays: one array per rank if
     * the operation gathers, otherwise a single array.
     *
     * @param all each member's data, indexed by rank; an empty buffer for a rank without a member
     */
    List<Elements> result(List<ByteBuffer> all, int rank) {
        return switch (kind) {
            case BARRIER -> List.of();
            case BROADCAST -> List.of(decode(all.get(root)));
            case SCATTER -> List.of(part(decode(all.get(root)), rank, all.size()));
            case GATHER, ALL_GATHER ->
                kind == Kind.GATHER && rank != root
                        ? List.of()
                        : all.stream().map(this::decode).toList();
            case REDUCE, ALL_REDUCE -> List.of(kind == Kind.REDUCE && rank != root ? noElements() : reduce(all));
        };
    }

    Elements noElements() {
        return Elements.zeros(type, 0);
    }

    Elements part(Elements data, int rank, int size) {
        return data.copyOfRange(partOffset(data.length(), rank, size), partOffset(data.length(), rank + 1, size));
    }

    private Elements decode(ByteBuffer data) {
        return Elements.decode(type, data);
    }

    private Elements reduce(List<ByteBuffer> all) {
        Elements result = noElements();
        for (ByteBuffer data : all) {
            if (result.length() == 0) {
                result = decode(data);
            } else {
                result.combine(reduction, 0, data);
            }
        }
        return result;
    }

    @Override
    public String toString() {
        String elements = kind == Kind.BARRIER ? "" : " of " + type.name().toLowerCase(Locale.ROOT);
        return kind + elements + (reduces() ? " with " + reduction : "") + (hasRoot() ? " and root " + root : "");
    }
}
