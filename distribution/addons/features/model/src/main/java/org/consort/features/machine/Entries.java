package org.consort.features.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.consort.feature.FeatureDefinition;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** Encodes the model's log entries. {@link FeaturesStateMachine} decodes them. */
final class Entries {

    /** The type of an entry, which is encoded in the entry's first byte. */
    enum Kind {
        /** Begins a deployment. */
        PROPOSE,
        /** Carries the next chunk of a jar that the deployment needs and the group does not have yet. */
        CHUNK,
        /** Reports that a member has finished a task. */
        REPORT,
        /** Reports that a round of the deployment has timed out, according to one member's timer. */
        EXPIRE,
        /** Reports that a member no longer has a feature runtime. */
        WITHDRAW,
        /** Carries new signatures for installed features, which a member has made with a new secret. */
        SIGN
    }

    /** New signatures for the installed feature of this name. */
    record Renewal(String feature, Signatures signatures) {}

    private Entries() {}

    /**
     * Encodes the entry that begins a deployment.
     *
     * @param token identifies the caller at the submitting member
     * @param signer signs each feature of the proposal
     */
    static ByteBuffer propose(long token, Proposal proposal, Function<FeatureDefinition, Signatures> signer) {
        ByteWriter out = begin(Kind.PROPOSE).putLong(token);
        proposal.write(out);
        proposal.features().features().forEach(feature -> signer.apply(feature).write(out));
        return out.buffer();
    }

    /**
     * Encodes an entry with new signatures for installed features.
     *
     * @param revision the revision of the installed features
     */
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

    /** Reads an enum constant that is encoded as its ordinal. */
    static <E extends Enum<E>> E constant(ByteReader in, E[] values) {
        int ordinal = in.getByte();
        in.check(ordinal >= 0 && ordinal < values.length, "an unknown constant");
        return values[ordinal];
    }

    private static ByteWriter begin(Kind kind) {
        return new ByteWriter().putByte(kind.ordinal());
    }
}
