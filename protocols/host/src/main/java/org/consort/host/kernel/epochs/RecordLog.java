package org.consort.host.kernel.epochs;

import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;

/** Where the protocol of one durable epoch writes its records. Group's thread. */
public interface RecordLog {
    /** See {@link ProtocolContext#store}. */
    void store(Frame record);

    /** See {@link ProtocolContext#sync}. */
    long sync();
}
