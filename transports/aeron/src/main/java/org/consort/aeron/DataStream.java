package org.consort.aeron;

import java.util.List;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.MalformedException;

/**
 * Identifies the Aeron stream that carries a link's data. The receiver chooses both ids at random, so that data of an
 * older link is not mistaken for data of the new link. The values are sent in the extension field of the handshake
 * response that accepts the link.
 *
 * @param port UDP port
 */
record DataStream(int port, int streamId, int sessionId) {

    /**
     * Reads the extension of a response.
     *
     * @throws MalformedException if it names no valid stream
     */
    static DataStream of(HandshakeResponse response) {
        List<Integer> numbers = response.extension();
        if (numbers.size() < 3 || numbers.get(0) < 0 || numbers.get(0) > 65_535) {
            throw new MalformedException("a link with the data stream " + numbers);
        }
        return new DataStream(numbers.get(0), numbers.get(1), numbers.get(2));
    }

    List<Integer> extension() {
        return List.of(port, streamId, sessionId);
    }
}
