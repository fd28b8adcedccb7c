package org.consort.config;

import java.util.Optional;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * One version of a shared configuration.
 *
 * @param number counts the versions of this configuration, from 1
 * @param isSeed true if a node has supplied this version because the group had none, and not because of an edit
 * @param values empty if this version deletes the configuration
 * @param revision the database's revision, which orders the versions of all configurations; 0 until it is stored
 * @param member the name of the member that has stored it
 */
record Version(String pid, long number, boolean isSeed, Optional<Values> values, long revision, String member) {

    private static final int FORMAT = 1;

    /** Returns the version that follows the group's latest one, if there is any. */
    static Version after(Optional<Version> latest, String pid, Optional<Values> values) {
        return new Version(pid, latest.map(Version::number).orElse(0L) + 1, false, values, 0, "");
    }

    Version asSeed() {
        return new Version(pid, number, true, values, revision, member);
    }

    /** Writes the fields that the database does not keep itself. */
    ByteWriter write(ByteWriter out) {
        Values.writeOptional(
                values, out.putByte(FORMAT).putText(pid).putLong(number).putFlag(isSeed));
        return out;
    }

    static Version read(ByteReader in, long revision, String member) {
        in.check(in.getByte() == FORMAT, "a version has a newer format: upgrade this node");
        return new Version(in.getText(), in.getCounter(), in.getFlag(), Values.readOptional(in), revision, member);
    }
}
