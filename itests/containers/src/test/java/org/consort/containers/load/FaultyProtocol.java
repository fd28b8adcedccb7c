package org.consort.containers.load;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;

/**
 * Registers the ring under the protocol name {@code faulty}. Creating the file {@code stall} in the home stalls the
 * running protocol instance of member {@code a}. Creating the file {@code throw} makes that instance throw an
 * exception.
 */
public final class FaultyProtocol implements BundleActivator {
    @Override
    public void start(BundleContext context) throws InvalidSyntaxException {
        ProtocolFactory ring =
                context.getService(context.getServiceReferences(ProtocolFactory.class, "(consort.protocol=ring)")
                        .iterator()
                        .next());
        context.registerService(
                ProtocolFactory.class,
                new Factory(ring),
                FrameworkUtil.asDictionary(Map.of("consort.protocol", "faulty")));
    }

    @Override
    public void stop(BundleContext context) {}

    private record Factory(ProtocolFactory ring) implements ProtocolFactory {
        @Override
        public String type() {
            return "faulty";
        }

        @Override
        public void validate(Settings settings, View view) {
            ring.validate(settings, view);
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext sink) {
            Protocol real = ring.create(settings, self, sink);
            if (!self.name().equals("a")) {
                return real;
            }
            AtomicBoolean stalled = new AtomicBoolean();
            InvocationHandler faults = (proxy, method, arguments) -> {
                if (!method.getName().equals("canSubmit")) {
                    return method.invoke(real, arguments);
                }
                if (Files.deleteIfExists(Path.of("throw"))) {
                    throw new IllegalStateException("planted");
                }
                if (Files.deleteIfExists(Path.of("stall"))) {
                    stalled.set(true);
                }
                return !stalled.get() && real.canSubmit();
            };
            return (Protocol) Proxy.newProxyInstance(
                    Protocol.class.getClassLoader(), real.getClass().getInterfaces(), faults);
        }
    }
}
