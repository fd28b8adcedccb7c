package org.consort.services.machine;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.service.ServiceInvocationException;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.replication.ServiceCall;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.ServiceMethod;
import org.jspecify.annotations.Nullable;

/** Encodes the results of calls. The first byte is the kind of the result. */
final class ResultCodec {

    private static final int VALUE = 0;
    private static final int THROWN = 1;
    private static final int REFUSED = 2;
    private static final int NAMES = 16;
    private static final int MESSAGE_CHARS = 4096;

    private ResultCodec() {}

    static ByteBuffer value(ServiceMethod method, @Nullable Object value, ValueEncoding encoding) {
        try {
            BoundedOutput out = new BoundedOutput(ServiceCall.MAX_RESULT_BYTES);
            out.write(VALUE);
            encoding.write(value, method.resultType(), out);
            return ByteBuffer.wrap(out.toByteArray());
        } catch (IOException | RuntimeException e) {
            return thrown(new IllegalStateException(
                    "the result of " + method.signature() + " can't be sent: " + e.getMessage()));
        }
    }

    /** Encodes an exception as its message and the names of its class and superclasses: the caller may know only one of the last. */
    static ByteBuffer thrown(Throwable failure) {
        List<String> names = new ArrayList<>();
        for (Class<?> type = failure.getClass();
                type != null && type != Object.class && names.size() < NAMES;
                type = type.getSuperclass()) {
            names.add(type.getName());
        }
        String message = String.valueOf(failure.getMessage());
        return new ByteWriter()
                .putByte(THROWN)
                .putList(names, ByteWriter::putText)
                .putText(cut(message))
                .buffer();
    }

    static ByteBuffer refused(String why) {
        return new ByteWriter().putByte(REFUSED).putText(cut(why)).buffer();
    }

    private static String cut(String text) {
        return text.length() > MESSAGE_CHARS ? text.substring(0, MESSAGE_CHARS) : text;
    }

    /**
     * Decodes a result for the caller.
     *
     * @throws Throwable the exception that the service threw, if the method declares it, or else {@link ServiceInvocationException}
     */
    static @Nullable Object read(ByteBuffer result, ServiceMethod method, ValueEncoding encoding) throws Throwable {
        ByteReader in = ByteReader.of(result);
        switch (in.getByte()) {
            case VALUE -> {
                return encoding.read(ByteBuffer.wrap(in.getRaw(in.remaining())), method.resultType());
            }
            case REFUSED -> throw new NotExecutedException(Outcome.Reason.REFUSED, in.getText());
            case THROWN -> throw declared(method, in.getList(NAMES, ByteReader::getText), in.getText());
            default -> throw new OutcomeUnknownException("it was executed, but its result can't be decoded here");
        }
    }

    private static Throwable declared(ServiceMethod method, List<String> names, String message) {
        for (String name : names) {
            for (Class<?> type : method.exceptionTypes()) {
                if (type.getName().equals(name)) {
                    try {
                        Constructor<?> constructor = type.getDeclaredConstructor(String.class);
                        constructor.trySetAccessible();
                        return (Throwable) constructor.newInstance(message);
                    } catch (ReflectiveOperationException e) {
                        return new ServiceInvocationException(names.get(0), message);
                    }
                }
            }
        }
        return new ServiceInvocationException(names.isEmpty() ? "unknown" : names.get(0), message);
    }
}
