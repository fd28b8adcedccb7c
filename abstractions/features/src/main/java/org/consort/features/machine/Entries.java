package org.consort.features.machine;

import java.nio.ByteBuffer;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** Encodes the model's log entries. {@link FeaturesStateMachine} decodes them. */
final class Entries {

    /** The first byte of an entry. */
    enum Kind {
        /** Begins a deployment. */
        PROPOSE,
        /** The next part of a jar that the deployment lacks. */
        CHUNK,
        /** A member has finished a task. */
        REPORT,
        /** A member's timer says that a round has taken too long. */
        EXPIRE,
        /** A member has no runtime any more. */
        WITHDRAW
    }

    private Entries() {}

    /** @param token identifies the caller at the submitting member */
    static ByteBuffer propose(long token, Proposal proposal) {
        ByteWriter out = begin(Kind.PROPOSE).putLong(token);
        proposal.write(out);
        return out.buffer();
    }

    static ByteBuffer chunk(long deployment, Jars.Chunk chunk, ByteBuffer jar) {
        return begin(Kind.CHUNK)
                .putLong(deployment)
                .putText(chunk.sha256())
                .putInt(chunk.offset())
                .putRaw(jar.slice(jar.position() + chunk.offset(), chunk.length()))
                .buffer();
    }

    static ByteBuffer report(Report report) {
        ByteWriter out = begin(Kind.REPORT);
        report.write(out);
        return out.buffer();
    }

    static ByteBuffer expire(long round) {
        return begin(Kind.EXPIRE).putLong(round).buffer();
    }

    static ByteBuffer withdraw() {
        return begin(Kind.WITHDRAW).buffer();
    }

    /** Reads the ordinal of a constant. */
    static <E extends Enum<E>> E constant(ByteReader in, E[] values) {
        int ordinal = in.getByte();
        in.check(ordinal >= 0 && ordinal < values.length, "an unknown constant");
        return values[ordinal];
    }

    private static ByteWriter begin(Kind kind) {
        return new ByteWriter().putByte(kind.ordinal());
    }
}
