package org.consort.host.admission.transfer;

/**
 * A joiner's acknowledgement of its state transfer stream, which is used for flow control. Credits are cumulative, so
 * only the latest one has to arrive.
 *
 * @param received everything below this offset has arrived, and the sponsor may discard it
 * @param processed everything below this offset is restored or applied, and the sponsor may send one window beyond it
 * @param repeats how many retransmissions the joiner has requested; 0 if it has never missed a chunk
 * @param repeatFrom the offset from which the latest retransmission was requested
 */
public record Credit(long received, long processed, int repeats, long repeatFrom) {

    /** The credit of a joiner that has received nothing yet. */
    public static final Credit NONE = new Credit(0, 0, 0, 0);
}
