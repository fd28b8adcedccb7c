package org.consort.host.base.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Reads and writes the entries of a block. A block is a sequence of entries, each {@code [int length][byte kind][int
 * target][long seq][payload]}, little-endian.
 *
 * <p>The length counts only the payload. The sequence numbers in a block are consecutive.
 */
public final class Entries {

    /**
     * The kind of entry that holds a message. Its target is the hash of a model's name, or {@link #MESSAGE_TARGET} for
     * the listeners.
     */
    public static final int MESSAGE = 1;
    /**
     * The kind of entry that holds a part of a message that is too large for one block: [int length of the message][int
     * offset of this part][bytes].
     */
    public static final int FRAGMENT = 2;
    /** The kind of entry that holds the members' answers to a vote: [long vote][count]([int ordinal][bytes])… */
    public static final int TALLY = 3;
    /**
     * The kind of entry that holds a proposal to change the stack, or an answer to such a proposal; see
     * {@link StackEntry}.
     */
    public static final int STACK = 4;
    /**
     * The kind of entry that serves as an empty barrier. When the submitting member delivers it, that member has
     * applied everything that was acknowledged before the barrier was submitted.
     */
    public static final int BARRIER = 5;
    /** The kind of entry that holds the versions that a member supports, or a request to raise the version levels. */
    public static final int VERSIONS = 6;

    /** The length of the header that precedes an entry's payload, in bytes. */
    public static final int HEADER = 4 + 1 + 4 + 8;
    /**
     * The length of the header at the start of a fragment's payload, which precedes the fragment's part of the message.
     */
    public static final int FRAGMENT_HEADER = 4 + 4;

    /** The target of the messages that are submitted with {@code Group.submit} and delivered to the listeners. */
    public static final int MESSAGE_TARGET = 0;
    /**
     * Like {@link #MESSAGE_TARGET}, but for messages that are deduplicated by an ID. The message is preceded by [byte
     * length][id].
     */
    public static final int ONCE_TARGET = 1;

    private static final int FNV_OFFSET = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    private Entries() {}

    /** Returns the payload length of the entry at the given offset. */
    public static int length(ByteBuffer bytes, int at) {
        return bytes.getInt(at);
    }

    /** Returns the kind of the entry at the given offset. */
    public static int kind(ByteBuffer bytes, int at) {
        return bytes.get(at + 4);
    }

    /** Returns the target of the entry at the given offset. */
    public static int target(ByteBuffer bytes, int at) {
        return bytes.getInt(at + 5);
    }

    /** Returns the sequence number of the entry at the given offset. */
    public static long seq(ByteBuffer bytes, int at) {
        return bytes.getLong(at + 9);
    }

    /** Writes the payload length of the entry at the given offset. */
    public static void length(ByteBuffer bytes, int at, int length) {
        bytes.putInt(at, length);
    }

    /** Writes the kind and the target of the entry at the given offset. */
    public static void address(ByteBuffer bytes, int at, int kind, int target) {
        bytes.put(at + 4, (byte) kind);
        bytes.putInt(at + 5, target);
    }

    /** Writes the sequence number of the entry at the given offset. */
    public static void seq(ByteBuffer bytes, int at, long seq) {
        bytes.putLong(at + 9, seq);
    }

    /**
     * Checks that a range of bytes consists of exactly the given number of entries, with consecutive sequence numbers.
     *
     * @return a description of the defect, or an empty string if the range is valid
     */
    public static String fault(ByteBuffer bytes, int offset, int length, int entries) {
        int at = offset;
        int end = offset + length;
        long seq = 0;
        for (int i = 0; i < entries; i++) {
            if (end - at < HEADER) {
                return "entry " + i + " of " + entries + " has no room for its header";
            }
            int payload = length(bytes, at);
            if (payload < 0 || payload > end - at - HEADER) {
                return "entry " + i + " of " + entries + " claims " + payload + " bytes";
            }
            if (i > 0 && seq(bytes, at) != seq + 1) {
                return "entry " + i + " has sequence number " + seq(bytes, at) + " after " + seq;
            }
            seq = seq(bytes, at);
            at += HEADER + payload;
        }
        return at == end ? "" : (end - at) + " bytes after the last entry";
    }

    /** Returns the FNV-1a hash of a model's name, which entries carry as their target instead of the name. */
    public static int hash(String name) {
        int hash = FNV_OFFSET;
        for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
            hash = (hash ^ (b & 0xff)) * FNV_PRIME;
        }
        return hash;
    }

    /**
     * Returns the length and the CRC-32C of a message in one number, which is 0 only for an empty message. It detects
     * mistakes, not attacks, and is fast enough for the group's thread. Consumes the buffer.
     */
    public static long checksum(ByteBuffer message) {
        long length = message.remaining();
        CRC32C crc = new CRC32C();
        crc.update(message);
        return length << Integer.SIZE | crc.getValue();
    }

    /** Returns the length of what {@link #once} returns. */
    public static long onceLength(String id, ByteBuffer message) {
        return 1L + id.length() + message.remaining();
    }

    /** Returns a copy of the message with its ID prepended, in the format for {@link #ONCE_TARGET}. */
    public static ByteBuffer once(String id, ByteBuffer message) {
        byte[] name = id.getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(1 + name.length + message.remaining())
                .put((byte) name.length)
                .put(name)
                .put(message.duplicate())
                .flip();
    }
}
