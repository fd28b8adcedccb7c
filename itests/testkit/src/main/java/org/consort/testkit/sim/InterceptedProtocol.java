package org.consort.testkit.sim;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.EngineProtocol;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.VotingProtocol;

/**
 * Wraps a protocol, and runs test code before each call to it, for example to throw an exception or to hang.
 *
 * @param type the type under which the wrapper is installed
 * @param real the protocol that does the work
 * @param before called on the group's thread with the names of the node and the method; the node's name is empty for
 *     {@code validate}
 */
public record InterceptedProtocol(String type, ProtocolFactory real, BiConsumer<String, String> before)
        implements ProtocolFactory {

    @Override
    public void validate(Settings settings, View view) {
        before.accept("", "validate");
        real.validate(settings, view);
    }

    @Override
    public boolean isDurable(Settings settings) {
        return real.isDurable(settings);
    }

    @Override
    public boolean isDeterministic() {
        return real.isDeterministic();
    }

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
        before.accept(self.name(), "create");
        Protocol protocol = real.create(settings, self, context);
        return (Protocol) Proxy.newProxyInstance(
                Protocol.class.getClassLoader(),
                Stream.of(Protocol.class, DurableProtocol.class, VotingProtocol.class, EngineProtocol.class)
                        .filter(ability -> ability.isInstance(protocol))
                        .toArray(Class<?>[]::new),
                (proxy, method, arguments) -> {
                    before.accept(self.name(), method.getName());
                    try {
                        return method.invoke(protocol, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
