package org.consort.models;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.spi.MalformedException;

/**
 * The outer format of a model's snapshots: a magic number, the model's content, and an end mark.
 *
 * @param model the model's name, for error messages
 * @param magic identifies the model and the version of its format
 */
public record SnapshotFormat(String model, int magic) {

    /** The length limit for a section that may be as large as the largest possible array. */
    public static final int ANY_LENGTH = Integer.MAX_VALUE - 8;

    private static final int END = 0x454e4421;

    /** Writes the content of a snapshot. */
    public interface ContentWriter {
        /** Writes the content. */
        void write(ByteStreamWriter out) throws IOException;
    }

    /** Reads the content of a snapshot. */
    public interface ContentReader<S> {
        /** Reads the content. Throws {@link MalformedException} if it is invalid. */
        S read(ByteStreamReader in) throws IOException;
    }

    /** Writes a snapshot, and flushes the stream. */
    public void write(OutputStream stream, ContentWriter content) throws IOException {
        ByteStreamWriter out = new ByteStreamWriter(stream);
        out.fields().putInt(magic);
        content.write(out);
        out.fields().putInt(END);
        out.drain();
        stream.flush();
    }

    /**
     * Reads a snapshot.
     *
     * @throws IOException if the stream fails, or the snapshot is truncated or invalid
     */
    public <S> S read(InputStream stream, ContentReader<S> content) throws IOException {
        ByteStreamReader in = new ByteStreamReader(stream);
        try {
            int found = in.fields(Integer.BYTES).getInt();
            if (found != magic) {
                throw new IOException("the snapshot of model '" + model + "' has format '" + name(found)
                        + "', but this version of the model reads '" + name(magic)
                        + (found < magic
                                ? "': convert the data with 'consort migrate', and then move the old files away"
                                : "': use the version that wrote it"));
            }
            S state = content.read(in);
            in.check(in.fields(Integer.BYTES).getInt() == END, "it has unexpected bytes at the end");
            return state;
        } catch (MalformedException e) {
            throw new IOException("the snapshot of model '" + model + "' is invalid: " + e.getMessage(), e);
        }
    }

    private static String name(int magic) {
        String text =
                new String(ByteBuffer.allocate(Integer.BYTES).putInt(magic).array(), StandardCharsets.US_ASCII);
        return text.matches("\\p{Alnum}+") ? text : Integer.toHexString(magic);
    }
}
