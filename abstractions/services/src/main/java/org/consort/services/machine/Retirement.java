package org.consort.services.machine;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Why a member's object stops being a replica.
 *
 * @param reason a message for operators if the object has failed, otherwise empty
 */
record Retirement(Cause cause, String reason) {

    static final Retirement WITHDRAWN = new Retirement(Cause.WITHDRAWN, "");
    static final Retirement SAVING = new Retirement(Cause.SAVING, "");

    /** The object is closed while it hangs in a call, which the next object must not execute again. */
    static final Retirement STALLED = new Retirement(Cause.FAILED, "the object was closed during a stalled call");

    enum Cause {
        /** The object's registration was closed, and the member has nothing more to do. */
        WITHDRAWN,
        /** The object's registration was closed, and the member still has to write the object's final checkpoint. */
        SAVING,
        /** The object has thrown an {@link Error}, cannot load the state, or has fallen too far behind. */
        FAILED,
        /** The object's results differ from the confirmed results. */
        DIFFERS
    }

    void writeTo(ByteWriter out) {
        out.putByte(cause.ordinal()).putText(Limits.shorten(reason));
    }

    static Retirement read(ByteReader in) {
        return new Retirement(in.getEnum(Cause.values()), in.getText());
    }
}
