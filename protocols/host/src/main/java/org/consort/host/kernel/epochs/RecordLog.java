package org.consort.host.kernel.epochs;

import org.consort.spi.Frame;

/** Where the protocol of one durable epoch writes its records. Group's thread. */
public interface RecordLog {
    /** The protocol instance has started, and has had no other input yet. */
    default void started() {}

    /** See {@link org.consort.spi.protocol.DurableContext#store}. */
    void store(Frame record);

    /** See {@link org.consort.spi.protocol.DurableContext#sync}. */
    long sync();
}
