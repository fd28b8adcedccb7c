package org.consort.host.kernel.epochs;

import org.consort.spi.Frame;

/** The log to which the protocol instance of one durable epoch writes its records. Used on the group's thread. */
public interface RecordLog {
    /** Called when the protocol instance has started, before it receives any other input. */
    default void started() {}

    /** See {@link org.consort.spi.protocol.DurableContext#store}. */
    void store(Frame record);

    /** See {@link org.consort.spi.protocol.DurableContext#sync}. */
    long sync();
}
