package org.consort.host.admission.transfer;

/**
 * A joiner's acknowledgement of its stream. Credits are cumulative, so only the last one has to arrive.
 *
 * @param received everything below this offset has arrived, and the sponsor may forget it
 * @param processed everything below this offset is restored or applied, and the sponsor may send one window more
 * @param repeats how often the joiner has asked to send again; 0 if it never missed anything
 * @param repeatFrom the offset that the last of these requests named
 */
public record Credit(long received, long processed, int repeats, long repeatFrom) {

    /** Nothing has arrived yet. */
    public static final Credit NONE = new Credit(0, 0, 0, 0);
}
