package org.consort.links.handshake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.junit.jupiter.api.Test;

class HandshakeMessagesTest {

    private static final HandshakeFraming FRAMING = new HandshakeFraming(0x04030201, 0x08070605, 1, 2);
    private static final MemberId B = new MemberId("b", 2);

    private static HandshakeRequest request(List<Integer> extension) {
        return new HandshakeRequest("g", new MemberId("a", 1), "h", Optional.of(B), extension);
    }

    private static void assertBytes(String hex, byte[] message) {
        assertEquals(hex.replace(" ", ""), HexFormat.of().formatHex(message));
    }

    @Test
    void messages_have_the_documented_layout() {
        assertBytes(
                "01020304 0102 2500 01 010067 010061 0100000000000000 010068 010062 0200000000000000 01000000 07000000",
                FRAMING.request(request(List.of(7)).encode().toBytes()));
        assertBytes(
                "05060708 0102 1200 00 010062 0200000000000000 0000 00000000",
                HandshakeResponse.accepted(B, List.of()).encode(FRAMING, Optional.empty()));
    }

    @Test
    void nothing_is_consumed_until_a_message_is_complete() {
        HandshakeRequest request = request(List.of(7, -1));
        byte[] message = FRAMING.request(request.encode().toBytes());
        for (int length = 0; length < message.length; length++) {
            ByteBuffer part = ByteBuffer.wrap(message, 0, length);
            assertEquals(Optional.empty(), FRAMING.nextRequest(part, 100));
            assertEquals(0, part.position());
        }
        ByteBuffer whole = ByteBuffer.wrap(message);
        assertEquals(
                request,
                HandshakeRequest.decode(
                        FRAMING.nextRequest(whole, 100).orElseThrow().body()));
        assertEquals(0, whole.remaining());
    }

    @Test
    void handshake_extension_with_more_than_eight_numbers_is_rejected() {
        ByteReader body =
                ByteReader.of(request(Collections.nCopies(9, 0)).encode().toBytes());
        assertThrows(MalformedException.class, () -> HandshakeRequest.decode(body));
    }

    @Test
    void handshake_padding_is_the_mtu_capped_by_the_limit_and_is_omitted_on_loopback() throws UnknownHostException {
        // No local interface has this address, so the Ethernet MTU is assumed.
        InetAddress unknown = InetAddress.getByAddress(new byte[] {(byte) 203, 0, 113, 77});
        assertEquals(1500, HandshakePadding.from(unknown, Integer.MAX_VALUE).orElseThrow().length);
        assertEquals(1200, HandshakePadding.from(unknown, 1200).orElseThrow().length);
        assertEquals(Optional.empty(), HandshakePadding.from(unknown, 0));
        assertEquals(Optional.empty(), HandshakePadding.from(InetAddress.getLoopbackAddress(), 1200));
    }
}
