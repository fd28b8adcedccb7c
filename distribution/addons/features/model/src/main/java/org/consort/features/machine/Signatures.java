package org.consort.features.machine;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.feature.FeatureCodec;

/**
 * The {@linkplain org.consort.GroupSpi#sign signatures} of one version of a feature. They prove that a node with a
 * secret has submitted that version. They cover its document and the digests of its jars.
 */
record Signatures(List<String> values) {

    static final Signatures NONE = new Signatures(List.of());

    /** The maximum number of signatures per feature, which is twice the size of a keyring. */
    private static final int LIMIT = 32;

    private static final int VALUE_BYTES = 64;

    /** Signs a feature with each secret of this node. */
    static Signatures of(Group group, FeatureDefinition feature) {
        ByteWriter out = new ByteWriter().putText("feature");
        FeatureCodec.write(out, new FeatureSet(0, List.of(subject(feature))));
        return new Signatures(group.spi().sign(out.toBytes()));
    }

    /**
     * Returns the part of a feature that is signed. The condition and the submitter are omitted, because the state
     * machine sets them after the submission.
     */
    static FeatureDefinition subject(FeatureDefinition feature) {
        return feature.withWhere("").withSubmitter("");
    }

    boolean hasAnyOf(Signatures other) {
        return !Collections.disjoint(values, other.values);
    }

    boolean hasAllOf(Signatures other) {
        return values.containsAll(other.values);
    }

    /** Returns a copy with the newer signatures added. If the limit is exceeded, the oldest signatures are dropped. */
    Signatures with(Signatures newer) {
        return new Signatures(Stream.concat(newer.values.stream(), values.stream())
                .distinct()
                .limit(LIMIT)
                .toList());
    }

    void write(ByteWriter out) {
        out.putList(values, ByteWriter::putText);
    }

    /** Signatures end their entry or section. In format 1, it ends before them. */
    static Signatures read(ByteReader in) {
        return !in.hasRemaining()
                ? NONE
                : new Signatures(List.copyOf(in.getList(LIMIT, from -> from.getText(VALUE_BYTES))));
    }
}
