package com.example.sequencer;

/**
 * What the sequencer knows of another member: the last block that it has sent there, the last one that the member has
 * acknowledged, and the last one that the member knows to be stable.
 */
final class Follower {

    private long sent;
    private long acknowledged;
    private long told;

    boolean lacks(long number) {
        return number > sent;
    }

    void sent(long number, long stable) {
        sent = number;
        told = stable;
    }

    boolean knows(long stable) {
        return told >= stable;
    }

    void told(long stable) {
        told = stable;
    }

    long acknowledged() {
        return acknowledged;
    }

    void acknowledge(long number) {
        if (number <= acknowledged) {
            // The same acknowledgement again: the member waits for something that was lost.
            told = 0;
        }
        acknowledged = Math.max(acknowledged, number);
    }

    /** Sends everything again that was not acknowledged. */
    void resend() {
        sent = acknowledged;
        told = 0;
    }
}
