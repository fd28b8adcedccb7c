package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.models.encoding.PlainEncoding;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.replication.ValueEncoding;
import org.consort.spi.service.ServiceMethod;

/**
 * Identifies the method in a request.
 *
 * <p>The signature contains the names of classes, which may differ between two releases. So a method that has no
 * overload with the same number of parameters also has an alias without these names.
 *
 * @param signature see {@link ServiceMethod#signature}; or {@link #JSON} and the name that a JSON caller has used
 * @param alias empty if the method has none
 */
record MethodName(String signature, String alias) {

    /** The prefix of the method name in a JSON request. The prefix alone requests the description of the service. */
    static final String JSON = "?";

    /** What {@code consort migrate} puts in the place of the alias. */
    private static final String IMPORTED = "/imported";

    static MethodName of(ServiceMethod method, ValueEncoding encoding) {
        // An alias is safe only with the plain encoding, because no other encoding detects arguments of the wrong
        // types.
        boolean hasAlias = encoding instanceof PlainEncoding && !method.isOverloaded();
        return new MethodName(method.signature(), hasAlias ? shortName(method) : "");
    }

    static String shortName(ServiceMethod method) {
        return method.method().getName() + "/" + method.parameterTypes().size();
    }

    /** Returns the method name in a request. The signature is empty if the request is malformed. */
    static MethodName of(ByteBuffer request) {
        try {
            ByteReader in = ByteReader.of(request);
            Stamp.read(in);
            return read(in);
        } catch (MalformedException e) {
            return new MethodName("", "");
        }
    }

    static MethodName read(ByteReader in) {
        return new MethodName(in.getText(), in.getText());
    }

    ByteWriter writeTo(ByteWriter out) {
        return out.putText(signature).putText(alias);
    }

    /**
     * Returns true for a call that a migration has imported. Its result is not known, and its arguments are positional,
     * because only a replica has the classes that describe them.
     */
    boolean isImported() {
        return alias.equals(IMPORTED);
    }

    boolean isJson() {
        return signature.startsWith(JSON);
    }

    /** Returns the keys under which this method can be looked up: its signature, and its alias if it has one. */
    List<String> keys() {
        return alias.isEmpty() ? List.of(signature) : List.of(signature, alias);
    }

    /** Finds this method in a map whose keys are signatures and aliases. */
    <T> Optional<T> in(Map<String, T> methods) {
        T exact = methods.get(signature);
        return Optional.ofNullable(exact == null ? methods.get(alias) : exact);
    }

    /** Returns the method's name without its parameter types. */
    String simpleName() {
        return toString().split("\\(", 2)[0];
    }

    @Override
    public String toString() {
        return isJson() ? signature.substring(JSON.length()) : signature;
    }
}
