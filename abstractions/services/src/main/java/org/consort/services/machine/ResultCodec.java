package org.consort.services.machine;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.models.encoding.JsonTree;
import org.consort.service.ServiceInvocationException;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.Invocation;
import org.consort.spi.service.ServiceMethod;
import org.jspecify.annotations.Nullable;

/** Encodes the results of calls. The first byte is the kind of the result. */
final class ResultCodec {

    private static final int VALUE = 0;
    private static final int THROWN = 1;
    private static final int REFUSED = 2;

    private static final int NO_METHOD = 3;

    private static final int INVALID = 4;
    private static final int DESCRIPTION = 5;
    private static final long PRIME = 0x100000001b3L;
    private static final int NAMES = 16;
    private static final int MESSAGE_CHARS = 4096;

    private ResultCodec() {}

    /** Writes the value of a result. */
    interface ValueWriter {
        void write(OutputStream out) throws IOException;
    }

    static ByteBuffer value(ServiceMethod method, ValueWriter value) {
        try {
            BoundedOutput out = new BoundedOutput(ServiceCall.MAX_RESULT_BYTES);
            out.write(VALUE);
            value.write(out);
            return ByteBuffer.wrap(out.toByteArray());
        } catch (IOException | RuntimeException e) {
            return thrown(new IllegalStateException(
                    "the result of " + method.signature() + " can't be sent: " + e.getMessage()));
        }
    }

    /**
     * Encodes an exception as its message and the names of its class and superclasses. The superclasses are included
     * because the caller may have only one of them, and not the class itself.
     */
    static ByteBuffer thrown(Throwable failure) {
        return withoutFields(failure).buffer();
    }

    /** Encodes an exception that a method has thrown, with its fields. */
    static ByteBuffer thrown(Throwable failure, ValueEncoding encoding) {
        ByteWriter out = withoutFields(failure);
        ExceptionCodec.writeFields(failure, encoding, out);
        return out.buffer();
    }

    private static ByteWriter withoutFields(Throwable failure) {
        List<String> names = new ArrayList<>();
        for (Class<?> type = failure.getClass();
                type != null && type != Object.class && names.size() < NAMES;
                type = type.getSuperclass()) {
            names.add(type.getName());
        }
        String message = message(failure);
        return new ByteWriter()
                .putByte(THROWN)
                .putList(names, ByteWriter::putText)
                .putText(cut(message));
    }

    /**
     * Returns the message of an exception that user code has thrown. Guards against {@code getMessage} throwing,
     * because that method is user code too.
     */
    static String message(Throwable failure) {
        try {
            return String.valueOf(failure.getMessage());
        } catch (RuntimeException e) {
            return "its getMessage has thrown " + e.getClass().getName();
        }
    }

    /** Like {@link Throwable#toString}, but never throws. */
    static String describe(Throwable failure) {
        return failure.getClass().getName() + ": " + message(failure);
    }

    static ByteBuffer refused(String why) {
        return new ByteWriter().putByte(REFUSED).putText(cut(why)).buffer();
    }

    /** Returns true if the object lacks the method, or can't decode its arguments. */
    static boolean isUnreadable(ByteBuffer result) {
        int kind = result.get(result.position());
        return kind == REFUSED || kind == NO_METHOD;
    }

    static ByteBuffer description(Object value) {
        ByteBuffer result =
                JsonTree.write(new ByteWriter().putByte(DESCRIPTION), value).buffer();
        return result.remaining() <= ServiceCall.MAX_RESULT_BYTES
                ? result
                : refused("the description of the service is too large");
    }

    static ByteBuffer noMethod(String why) {
        return new ByteWriter().putByte(NO_METHOD).putText(cut(why)).buffer();
    }

    static ByteBuffer invalid(String why) {
        return new ByteWriter().putByte(INVALID).putText(cut(why)).buffer();
    }

    /**
     * Returns the hash by which replicas compare their results. It detects accidental differences, not malicious ones.
     * Exception messages and service descriptions are not hashed, because they may differ between releases and even
     * between runs of the JVM.
     */
    static long hash(ByteBuffer result) {
        ByteReader in = ByteReader.of(result);
        int kind = in.getByte();
        if (kind == THROWN) {
            String type = in.getList(NAMES, ByteReader::getText).get(0);
            return PRIME
                    * type.substring(Math.max(type.lastIndexOf('.'), type.lastIndexOf('$')) + 1)
                            .hashCode();
        }
        long hash = kind + 1L;
        for (int i = result.position(); kind == VALUE && i < result.limit(); i++) {
            hash = (hash ^ result.get(i) & 0xff) * PRIME;
        }
        return hash;
    }

    /**
     * Describes a result that is an exception or a refusal. Returns an empty string for a normal value, because the
     * value may be confidential.
     */
    static String failure(ByteBuffer result) {
        ByteReader in = ByteReader.of(result);
        return switch (in.getByte()) {
            case THROWN -> in.getList(NAMES, ByteReader::getText).get(0) + ": " + in.getText();
            case REFUSED, NO_METHOD, INVALID -> in.getText();
            default -> "";
        };
    }

    /** Decodes the result of a JSON call, or throws its exception. */
    static Object readJson(ByteBuffer result) {
        ByteReader in = ByteReader.of(result);
        return switch (in.getByte()) {
            case VALUE, DESCRIPTION -> readJsonValue(in);
            case REFUSED -> throw new NotExecutedException(Outcome.Reason.REFUSED, in.getText());
            case NO_METHOD -> throw new NotExecutedException(Outcome.Reason.NO_SUCH_TARGET, in.getText());
            case INVALID -> throw new IllegalArgumentException(in.getText());
            case THROWN ->
                throw new ServiceInvocationException(
                        in.getList(NAMES, ByteReader::getText).get(0), in.getText());
            default -> throw new OutcomeUnknownException("it was executed, but its result can't be decoded here");
        };
    }

    private static Object readJsonValue(ByteReader in) {
        try {
            return JsonTree.read(in);
        } catch (MalformedException | IllegalArgumentException e) {
            throw new OutcomeUnknownException("it was executed, but its result can't be decoded here", e);
        }
    }

    private static String cut(String text) {
        String start = text.length() > MESSAGE_CHARS ? text.substring(0, MESSAGE_CHARS) : text;
        return Limits.wellFormed(start);
    }

    /**
     * Decodes a result for the caller.
     *
     * @throws Throwable the exception that the service threw, as {@link ExceptionCodec} reads it
     */
    static @Nullable Object read(ByteBuffer result, Invocation call, ValueEncoding encoding) throws Throwable {
        ServiceMethod method = call.method();
        ByteReader in = ByteReader.of(result);
        switch (in.getByte()) {
            case VALUE -> {
                try {
                    return encoding.read(ByteBuffer.wrap(in.getRaw(in.remaining())), method.resultType());
                } catch (RuntimeException e) {
                    throw new OutcomeUnknownException(
                            "it was executed, but its result can't be decoded here: " + message(e), e);
                }
            }
            case REFUSED -> throw new NotExecutedException(Outcome.Reason.REFUSED, in.getText());
            case THROWN ->
                throw new ExceptionCodec(method, encoding, ServiceDescriptor.namesEndpoint(call.service()))
                        .read(in.getList(NAMES, ByteReader::getText), in.getText(), in);
            default -> throw new OutcomeUnknownException("it was executed, but its result can't be decoded here");
        }
    }
}
