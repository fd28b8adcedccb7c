package com.example.sequencer;

/**
 * The sequencer's record of one other member: the last block sent to the member, the last block that the member has acknowledged, and the last block that was reported to the member as stable.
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
            // A duplicate acknowledgement means that the member is waiting for a lost frame, so send the number of the
            // last stable block again.
            told = 0;
        }
        acknowledged = Math.max(acknowledged, number);
    }

    /** Arranges to resend everything that the member has not acknowledged. */
    void resend() {
        sent = acknowledged;
        told = 0;
    }
}
