package org.consort.aeron;

/** What an event loop does when there is nothing to do. */
enum IdleMode {
    /** Polls for a moment, then sleeps until it is woken. */
    GENTLE,
    /** Polls all the time, and lets other threads run in between. */
    YIELD
}
