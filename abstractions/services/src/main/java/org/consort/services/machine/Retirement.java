package org.consort.services.machine;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Why a member's object stops being a replica.
 *
 * @param reason for a failure, a message for operators
 */
record Retirement(Cause cause, String reason) {

    static final Retirement WITHDRAWN = new Retirement(Cause.WITHDRAWN, "");
    static final Retirement SAVING = new Retirement(Cause.SAVING, "");

    enum Cause {
        /** Its registration was closed, and the member has nothing more to do. */
        WITHDRAWN,
        /** Its registration was closed, and the member has the object's last checkpoint to write. */
        SAVING,
        /** It has thrown an {@link Error}, can't load the state, or has fallen too far behind. */
        FAILED,
        /** Its results differ from the confirmed results. */
        DIFFERS
    }

    void writeTo(ByteWriter out) {
        out.putByte(cause.ordinal()).putText(Limits.shorten(reason));
    }

    static Retirement read(ByteReader in) {
        return new Retirement(in.getEnum(Cause.values()), in.getText());
    }
}
