package org.consort.features.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.consort.feature.FeatureDefinition;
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
        WITHDRAW,
        /** A member has signed installed features with a new secret. */
        SIGN
    }

    /** New signatures for the installed feature of this name. */
    record Renewal(String feature, Signatures signatures) {}

    private Entries() {}

    /**
     * @param token identifies the caller at the submitting member
     * @param signer signs each feature of the proposal
     */
    static ByteBuffer propose(long token, Proposal proposal, Function<FeatureDefinition, Signatures> signer) {
        ByteWriter out = begin(Kind.PROPOSE).putLong(token);
        proposal.write(out);
        proposal.features().features().forEach(feature -> signer.apply(feature).write(out));
        return out.buffer();
    }

    /** @param revision that of the installed features */
    static ByteBuffer sign(long revision, List<Renewal> renewals) {
        return begin(Kind.SIGN)
                .putLong(revision)
                .putList(renewals, (to, each) -> each.signatures().write(to.putText(each.feature())))
                .buffer();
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
