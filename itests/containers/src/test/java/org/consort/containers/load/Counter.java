package org.consort.containers.load;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.LongSupplier;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/**
 * The older version of the counter model, with the shell commands {@code counter:increment} and {@code counter:value}.
 */
public class Counter implements BundleActivator, ModelFactory, Model {
    private static final byte INCREMENT = 0;

    private volatile StateMachineContext context;
    private volatile long value;

    @Override
    public void start(BundleContext bundle) {
        bundle.registerService(
                ModelFactory.class,
                this,
                FrameworkUtil.asDictionary(Map.of(
                        "consort.abstraction",
                        name(),
                        "osgi.command.scope",
                        name(),
                        "osgi.command.function",
                        new String[] {"increment", "negate", "value"})));
    }

    @Override
    public void stop(BundleContext bundle) {}

    public String increment() {
        return submit(INCREMENT);
    }

    public String value() {
        context.group().readPoint().join();
        return "value=" + value + ".";
    }

    String submit(byte operation) {
        return context.submit(ByteBuffer.wrap(new byte[] {operation}), Delivery.ATOMIC)
                .join()
                .toString();
    }

    long execute(byte operation, long before) {
        return operation == INCREMENT ? before + 1 : before;
    }

    @Override
    public String name() {
        return "counter";
    }

    @Override
    public Class<?> type() {
        return LongSupplier.class;
    }

    @Override
    public Model create(Settings settings, Group group) {
        return this;
    }

    @Override
    public Object api() {
        return (LongSupplier) () -> value;
    }

    @Override
    public StateMachine machine(StateMachineContext next) {
        context = next;
        value = 0;
        return new StateMachine() {
            @Override
            public ByteBuffer apply(Entry entry) {
                value = execute(entry.payload().get(), value);
                return NOTHING;
            }

            @Override
            public void viewChanged(View view) {}

            @Override
            public Snapshot snapshot() {
                byte[] state = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
                return out -> out.write(state);
            }

            @Override
            public void restore(InputStream in) throws IOException {
                value = ByteBuffer.wrap(in.readAllBytes()).getLong();
            }
        };
    }
}
