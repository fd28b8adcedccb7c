package org.consort.equilibrium.machine;

import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.MaxMap;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The value that members hold for one agreement, with everything that it is computed from. Immutable and thread-safe.
 */
abstract sealed class HeldValue permits LatticeElement, NumberTable {

    /**
     * The digest, computed on first use. The race between two threads is harmless, because both compute the same
     * digest.
     */
    private volatile @Nullable ValueDigest digest;

    /** Reads what {@link #write} wrote, for an agreement of this kind. */
    static HeldValue read(AgreementKind<?> kind, ByteReader in) {
        return kind instanceof MaxMap ? LatticeElement.read(in) : NumberTable.read(in);
    }

    /** Returns the value as the public API presents it. */
    abstract Object value(AgreementKind<?> kind);

    /** How far apart the members' values are. */
    abstract double spread();

    /** Returns the number of members whose proposals are included in this value. */
    abstract int contributors();

    abstract void write(ByteWriter out);

    ValueDigest digest() {
        ValueDigest known = digest;
        if (known == null) {
            ByteWriter out = new ByteWriter();
            write(out);
            known = ValueDigest.of(out.toBytes());
            digest = known;
        }
        return known;
    }
}
