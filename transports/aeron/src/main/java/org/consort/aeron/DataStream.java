package org.consort.aeron;

import java.util.List;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.spi.MalformedException;

/**
 * The Aeron stream that carries a link's data. The receiver draws both ids, so that data of an older link is not taken
 * for that of the new one. It is the extension of a response that grants a link.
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
