package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;

/** Encodes log entries. The first byte is the kind of the request. */
final class RequestCodec {

    static final int OPEN = 1;
    static final int DROP = 2;
    static final int REPORT = 3;
    static final int RETRACT = 4;
    static final int FREEZE = 5;

    private static final int JOIN = 1;
    private static final int MIDPOINT = 2;
    private static final int AVERAGE = 3;
    private static final int OWN = 4;

    private RequestCodec() {}

    static ByteBuffer open(String name, AgreementKind<?> kind) {
        RequestWriter out = new RequestWriter().u8(OPEN).text(name);
        write(out, kind);
        return out.done();
    }

    static ByteBuffer drop(String name) {
        return new RequestWriter().u8(DROP).text(name).done();
    }

    /**
     * The sender's value has converged.
     *
     * @param view index of the view that the sender is in
     * @param held the value that the digest stands for; only the oldest member sends it
     */
    static ByteBuffer report(long id, long view, ValueDigest digest, Optional<HeldValue> held) {
        RequestWriter out = new RequestWriter().u8(REPORT).i64(id).i64(view);
        digest.write(out);
        held.ifPresent(each -> each.write(out));
        return out.done();
    }

    /** The sender's last report is no longer true. */
    static ByteBuffer retract(long id) {
        return new RequestWriter().u8(RETRACT).i64(id).done();
    }

    static ByteBuffer freeze(long id) {
        return new RequestWriter().u8(FREEZE).i64(id).done();
    }

    static void write(RequestWriter out, AgreementKind<?> kind) {
        if (kind instanceof Midpoint midpoint) {
            out.u8(MIDPOINT).f64(midpoint.epsilon());
        } else if (kind instanceof Average average) {
            out.u8(AVERAGE).f64(average.epsilon());
        } else if (kind instanceof CustomKind own) {
            out.u8(OWN).f64(own.epsilon()).text(own.function());
        } else {
            out.u8(JOIN);
        }
    }

    static AgreementKind<?> readKind(RequestReader in) {
        int kind = in.u8();
        try {
            return switch (kind) {
                case JOIN -> new MaxMap();
                case MIDPOINT -> new Midpoint(in.f64());
                case AVERAGE -> new Average(in.f64());
                case OWN -> own(in.f64(), in.name());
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
