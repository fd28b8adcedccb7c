package org.consort.aeron;

/** Which thread runs the media driver. */
enum DriverMode {
    /**
     * The groups' own threads run the driver. There is no additional thread, so a frame reaches the socket without a
     * thread handoff.
     */
    INVOKED,

    /** Another process runs the driver. The setting {@code directory} names that driver's folder. */
    EXTERNAL
}
