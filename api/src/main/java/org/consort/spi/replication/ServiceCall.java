package org.consort.spi.replication;

import java.nio.ByteBuffer;
import org.consort.MemberId;

/**
 * A call of a service, as an entry of the log.
 *
 * @param index index of the entry; identifies the call
 * @param origin the member whose caller waits for the result
 * @param request method and arguments, as the encoding writes them
 */
public record ServiceCall(long index, MemberId origin, ByteBuffer request) {

    /** Maximum size of a request, in bytes. */
    public static final int MAX_REQUEST_BYTES = 1 << 20;

    /** Maximum size of a result, in bytes. */
    public static final int MAX_RESULT_BYTES = 1 << 20;

    /** The request. Each call returns a buffer with its own position. */
    @Override
    public ByteBuffer request() {
        return request.asReadOnlyBuffer();
    }
}
