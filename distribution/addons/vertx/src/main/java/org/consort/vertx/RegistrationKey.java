package org.consort.vertx;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.internal.Utf8;
import org.consort.objects.Codec;

/**
 * Identifies a consumer of the event bus. The bytes are the tag 1, the length and UTF-8 of the address, the sequence
 * number, and the node's ID. So the keys of one address share a prefix that no other key has.
 */
record RegistrationKey(String address, String nodeId, long sequence) {

    static final Codec<RegistrationKey> CODEC = Codec.of(RegistrationKey::encode, RegistrationKey::decode);

    private static final byte TAG = 1;

    static byte[] prefixOf(String address) {
        byte[] bytes = Utf8.encode(address);
        return ByteBuffer.allocate(1 + Integer.BYTES + bytes.length)
                .put(TAG)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    private byte[] encode() {
        byte[] prefix = prefixOf(address);
        byte[] node = Utf8.encode(nodeId);
        return ByteBuffer.allocate(prefix.length + Long.BYTES + node.length)
                .put(prefix)
                .putLong(sequence)
                .put(node)
                .array();
    }

    private static RegistrationKey decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (in.get() != TAG) {
            throw new IllegalArgumentException(
                    "unknown format of a Vert.x consumer: update consort-vertx on this node");
        }
        int length = in.getInt();
        String address = new String(bytes, in.position(), length, StandardCharsets.UTF_8);
        long sequence = in.position(in.position() + length).getLong();
        return new RegistrationKey(address, StandardCharsets.UTF_8.decode(in).toString(), sequence);
    }
}
