package org.consort;

/**
 * A handle for something that was registered, such as a listener. Closing the handle cancels the registration. Closing
 * it again has no effect.
 */
public interface Registration extends AutoCloseable {
    @Override
    void close();
}
