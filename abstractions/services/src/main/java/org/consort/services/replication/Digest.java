package org.consort.services.replication;

import java.nio.ByteBuffer;

/**
 * A digest of results, in order. It detects results that differ by mistake, not by malice.
 *
 * @param whole false if the first results are missing
 */
record Digest(boolean whole, long value) {

    static final Digest WHOLE = new Digest(true, 0);
    static final Digest PARTIAL = new Digest(false, 0);
    private static final long PRIME = 0x100000001b3L;

    /**
     * Results of this kind and above describe the service's interface, which may differ during an update. The kind is
     * the first byte.
     */
    private static final int FIRST_DESCRIPTIVE_KIND = 3;

    Digest with(ByteBuffer bytes) {
        boolean describes = bytes.hasRemaining() && bytes.get(bytes.position()) >= FIRST_DESCRIPTIVE_KIND;
        ByteBuffer result = describes ? bytes.slice(bytes.position(), 1) : bytes;
        long sum = value ^ result.remaining();
        for (int i = result.position(); i < result.limit(); i++) {
            sum = (sum ^ result.get(i) & 0xff) * PRIME;
        }
        return new Digest(whole, (sum ^ sum >>> 29) * PRIME);
    }
}
