package org.consort.services.machine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.consort.Outcome;
import org.consort.service.NotExecutedException;
import org.consort.service.OutcomeUnknownException;
import org.consort.service.ServiceInvocationException;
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

    /** Writes the content of a result. */
    private interface Text {
        void writeTo(DataOutputStream out) throws IOException;
    }

    private ResultCodec() {}

    static ByteBuffer value(ServiceMethod method, @Nullable Object value, ValueEncoding encoding) {
        try {
            return bytes(VALUE, out -> encoding.write(value, method.resultType(), out));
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
        return sure(THROWN, out -> {
            out.writeInt(names.size());
            for (String name : names) {
                out.writeUTF(name);
            }
            out.writeUTF(message.length() > MESSAGE_CHARS ? message.substring(0, MESSAGE_CHARS) : message);
        });
    }

    static ByteBuffer refused(String why) {
        return sure(REFUSED, out -> out.writeUTF(why.length() > MESSAGE_CHARS ? why.substring(0, MESSAGE_CHARS) : why));
    }

    private static ByteBuffer sure(int kind, Text text) {
        try {
            return bytes(kind, text);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ByteBuffer bytes(int kind, Text text) throws IOException {
        BoundedOutput bytes = new BoundedOutput(ServiceCall.MAX_RESULT_BYTES);
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(kind);
        text.writeTo(out);
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    /**
     * Decodes a result for the caller.
     *
     * @throws Throwable the exception that the service threw, if the method declares it, or else {@link ServiceInvocationException}
     */
    static @Nullable Object read(ByteBuffer result, ServiceMethod method, ValueEncoding encoding) throws Throwable {
        byte[] bytes = ServiceOperation.copy(result);
        DataInputStream in = new DataInputStream(new java.io.ByteArrayInputStream(bytes));
        switch (in.readUnsignedByte()) {
            case VALUE -> {
                return encoding.read(ByteBuffer.wrap(bytes, 1, bytes.length - 1), method.resultType());
            }
            case REFUSED -> throw new NotExecutedException(Outcome.Reason.REFUSED, in.readUTF());
            case THROWN -> {
                List<String> names = new ArrayList<>();
                for (int left = in.readInt(); left > 0 && names.size() < NAMES; left--) {
                    names.add(in.readUTF());
                }
                throw declared(method, names, in.readUTF());
            }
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
