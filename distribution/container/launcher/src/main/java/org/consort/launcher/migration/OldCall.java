package org.consort.launcher.migration;

import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/** A call of a service, in format 1. Its request begins with the method, and the services that wait for the call. */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
record OldCall(long index, MemberId origin, byte[] request) {

    static final String JSON = "?";

    /** Returns the method that the request names, or an empty string if no object would call any. */
    String method() {
        try {
            String method = ByteReader.of(request).getText().split("\n", 2)[0];
            return method.equals(JSON) ? "" : method;
        } catch (MalformedException e) {
            return "";
        }
    }
}
