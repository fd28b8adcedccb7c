package org.consort.etcd;

import com.google.gson.JsonParser;
import com.google.gson.stream.JsonWriter;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Writes one response in the JSON format of etcd's gateway. */
final class JsonEncoder {

    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private final StringWriter text = new StringWriter();
    private final JsonWriter out = new JsonWriter(text);
    private final boolean streams;
    private final Runnable whenWhole;

    /**
     * Creates the encoder of a response that is sent in chunks.
     *
     * @param streams whether the response is a {@link #line} of a stream
     * @param whenWhole runs when the end of the response has been encoded
     */
    JsonEncoder(boolean streams, Runnable whenWhole) {
        this.streams = streams;
        this.whenWhole = whenWhole;
    }

    static String print(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("every response can be printed", e);
        }
    }

    /** Returns a line of a stream, which is an object with one field. */
    static String line(String field, String json) {
        StringWriter line = new StringWriter();
        try {
            new JsonWriter(line).beginObject().name(field).jsonValue(json).endObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line.append('\n').toString();
    }

    /** Continues the response in the given chunk. */
    Response.Encoder into(ByteBuf chunk) {
        return new Response.Encoder() {
            @Override
            public void begin(Response<?> part, Optional<Response<?>> parent) throws IOException {
                if (parent.isEmpty() && streams) {
                    out.beginObject().name("result");
                }
                if (part.hasItems()) {
                    beginItems(part);
                } else {
                    out.jsonValue(print(part.head()));
                }
                moveTo(chunk);
            }

            @Override
            public void end(Response<?> part, boolean isWhole) throws IOException {
                if (part.hasItems()) {
                    (part.field().isRepeated() ? out.endArray() : out).endObject();
                }
                if (isWhole && streams) {
                    out.endObject();
                    text.append('\n');
                }
                moveTo(chunk);
                if (isWhole) {
                    whenWhole.run();
                }
            }
        };
    }

    private void beginItems(Response<?> part) throws IOException {
        out.beginObject();
        for (var field :
                JsonParser.parseString(print(part.head())).getAsJsonObject().entrySet()) {
            out.name(field.getKey()).jsonValue(field.getValue().toString());
        }
        out.name(part.field().getName());
        if (part.field().isRepeated()) {
            out.beginArray();
        }
    }

    private void moveTo(ByteBuf chunk) {
        chunk.writeBytes(text.toString().getBytes(StandardCharsets.UTF_8));
        text.getBuffer().setLength(0);
    }
}
