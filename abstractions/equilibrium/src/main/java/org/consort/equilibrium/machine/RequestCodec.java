package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.consort.models.Names;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** Encodes log entries. The first byte is the kind of the request. */
final class RequestCodec {

    static final int OPEN = 1;
    static final int DROP = 2;
    static final int REPORT = 3;
    static final int RETRACT = 4;
    static final int FREEZE = 5;
    static final int ABORT = 6;

    private static final int MAX_MAP = 1;
    private static final int MIDPOINT = 2;
    private static final int AVERAGE = 3;
    private static final int CUSTOM = 4;

    private RequestCodec() {}

    static ByteBuffer open(String name, AgreementKind<?> kind) {
        ByteWriter out = Names.write(new ByteWriter().putByte(OPEN), name);
        write(out, kind);
        return out.buffer();
    }

    static ByteBuffer drop(String name) {
        return Names.write(new ByteWriter().putByte(DROP), name).buffer();
    }

    /**
     * Encodes a report that the sender's value has converged.
     *
     * @param view index of the view that the sender is in
     * @param held the value that the digest stands for; only the oldest member sends it
     */
    static ByteBuffer report(long id, long view, ValueDigest digest, Optional<HeldValue> held) {
        ByteWriter out = new ByteWriter().putByte(REPORT).putLong(id).putLong(view);
        digest.write(out);
        held.ifPresent(each -> each.write(out));
        return out.buffer();
    }

    /** Encodes the retraction of the sender's last report. */
    static ByteBuffer retract(long id) {
        return new ByteWriter().putByte(RETRACT).putLong(id).buffer();
    }

    /**
     * Encodes a request to start a freeze, or to join the freeze in progress.
     *
     * @param reported the sender's report, if that still includes all its proposals. Any other report of the sender is
     *     retracted
     */
    static ByteBuffer freeze(long id, Optional<ValueDigest> reported) {
        ByteWriter out = new ByteWriter().putByte(FREEZE).putLong(id);
        reported.ifPresent(digest -> digest.write(out));
        return out.buffer();
    }

    /** Encodes a request to abort the freeze that started at this index, because the members do not converge. */
    static ByteBuffer abort(long id, long freezeIndex) {
        return new ByteWriter().putByte(ABORT).putLong(id).putLong(freezeIndex).buffer();
    }

    static void write(ByteWriter out, AgreementKind<?> kind) {
        if (kind instanceof Midpoint midpoint) {
            out.putByte(MIDPOINT).putDouble(midpoint.epsilon());
        } else if (kind instanceof Average average) {
            out.putByte(AVERAGE).putDouble(average.epsilon());
        } else if (kind instanceof CustomKind own) {
            Names.write(out.putByte(CUSTOM).putDouble(own.epsilon()), own.function());
        } else {
            out.putByte(MAX_MAP);
        }
    }

    static AgreementKind<?> readKind(ByteReader in) {
        int kind = in.getByte();
        try {
            return switch (kind) {
                case MAX_MAP -> new MaxMap();
                case MIDPOINT -> new Midpoint(in.getFiniteDouble());
                case AVERAGE -> new Average(in.getFiniteDouble());
                case CUSTOM -> own(in.getFiniteDouble(), Names.read(in));
                default -> throw new MalformedException("an agreement of kind " + kind);
            };
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static CustomKind own(double epsilon, String moveFunction) {
        return new CustomKind(moveFunction, epsilon);
    }
}
