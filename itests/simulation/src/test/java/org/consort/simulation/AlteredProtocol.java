package org.consort.simulation;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.Function;
import org.consort.spi.protocol.Protocol;

/** Plants a bug in an instance of a real protocol. */
final class AlteredProtocol {

    private AlteredProtocol() {}

    /** @param answers gets the name of each method that is called; if it returns a result, the real method is skipped */
    static Protocol of(Protocol real, Function<String, Optional<?>> answers) {
        return (Protocol) Proxy.newProxyInstance(
                Protocol.class.getClassLoader(), real.getClass().getInterfaces(), (proxy, method, arguments) -> {
                    Optional<?> answer = answers.apply(method.getName());
                    try {
                        return answer.isPresent() ? answer.get() : method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
