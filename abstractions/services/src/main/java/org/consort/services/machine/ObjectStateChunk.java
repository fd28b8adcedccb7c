package org.consort.services.machine;

import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A chunk of a service's state, for a member that fetches it.
 *
 * @param service name of the service
 * @param fetch index of the entry with which the member asked for the state
 * @param number position of the chunk, from 0
 * @param last true for the last chunk
 */
record ObjectStateChunk(String service, long fetch, int number, boolean last, byte[] bytes) {

    void writeTo(ByteWriter out) {
        out.putText(service);
        out.putLong(fetch);
        out.putInt(number);
        out.putFlag(last);
        out.putRaw(bytes);
    }

    static ObjectStateChunk read(ByteReader in) {
        return new ObjectStateChunk(
                in.getText(Limits.NAME_BYTES),
                in.getLong(),
                in.getInt(0, Integer.MAX_VALUE),
                in.getFlag(),
                in.getRest(Limits.CHUNK_BYTES));
    }
}
