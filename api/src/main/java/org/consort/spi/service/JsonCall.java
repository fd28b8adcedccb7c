package org.consort.spi.service;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Message;

/**
 * A call of a service by a caller that does not have its interface, such as an HTTP client. The replicas convert the
 * arguments and the result by the method's declared types.
 *
 * <p>A JSON value is a {@link String}, a {@link java.math.BigDecimal}, a {@link Boolean}, {@link #NULL}, a {@link List}
 * of values, or a {@link Map} from strings to values.
 *
 * @param service the service's name
 * @param method the method's name, or its {@linkplain ServiceMethod#signature signature}
 * @param arguments a list of the arguments in order, or a map of them by the names of the parameters
 * @param id an idempotency key that makes it safe to repeat the call, at any member. The service executes the call
 *     once, and each repetition gets the same result. A service remembers its last 32,768 IDs
 */
public record JsonCall(String service, String method, Object arguments, String id) {

    /** The value that represents JSON's {@code null}. */
    public static final Object NULL = Optional.empty();

    /**
     * Checks the method and the ID.
     *
     * @throws IllegalArgumentException if the method is invalid, or the ID does not have 1 to 64 characters of
     *     {@code [A-Za-z0-9._-]}
     */
    public JsonCall {
        Message.checkId(id);
        if (method.isEmpty() || method.length() > 4096 || method.indexOf('\n') >= 0) {
            throw new IllegalArgumentException("invalid method: pass the name of a method of the service");
        }
    }
}
