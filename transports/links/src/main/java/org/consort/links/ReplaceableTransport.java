package org.consort.links;

import org.consort.spi.Settings;

/** A transport that {@link TransportService} asks before it replaces it after an edit. */
public interface ReplaceableTransport {

    /**
     * Checks that a transport with these valid settings would work where this one does.
     *
     * @throws IllegalArgumentException if this transport has to stay; the message gives the reason
     */
    void validateSuccessor(Settings next);
}
