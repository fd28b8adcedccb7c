package org.consort.tcp;

/** Assembles a little-endian number of four bytes, one byte at a time. */
final class ControlWord {

    private int word;
    private int count;

    /** Adds the next byte. Returns true if it completes the word. */
    boolean add(byte next) {
        word |= (next & 0xff) << 8 * count;
        return ++count == Integer.BYTES;
    }

    /** Returns the assembled four-byte number, and resets this object for the next number. */
    int take() {
        int whole = word;
        word = 0;
        count = 0;
        return whole;
    }
}
