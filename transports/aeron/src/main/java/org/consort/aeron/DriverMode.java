package org.consort.aeron;

/** Which thread runs the media driver. */
enum DriverMode {
    /** The groups' own threads. There is no additional thread, and none between a frame and the socket. */
    INVOKED,

    /** Another process, whose folder the setting {@code directory} names. */
    EXTERNAL
}
