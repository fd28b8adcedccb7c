package org.consort.simulation;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.Function;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * Wraps a real protocol in order to plant a bug or to remove a capability.
 *
 * @param type the name under which the protocol is installed
 * @param answers receives the name of each method that is called; if it returns a result, the real method is skipped
 */
record AlteredProtocol(String type, ProtocolFactory real, Function<String, Optional<?>> answers)
        implements ProtocolFactory {

    @Override
    public void validate(Settings settings, View view) {
        real.validate(settings, view);
    }

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
        Protocol protocol = real.create(settings, self, context);
        return (Protocol) Proxy.newProxyInstance(
                Protocol.class.getClassLoader(), protocol.getClass().getInterfaces(), (proxy, method, arguments) -> {
                    Optional<?> answer = answers.apply(method.getName());
                    try {
                        return answer.isPresent() ? answer.get() : method.invoke(protocol, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
