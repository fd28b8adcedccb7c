package org.consort;

/** A handle that cancels a registration when it is closed. Closing it again has no effect. */
public interface Registration extends AutoCloseable {
    @Override
    void close();
}
