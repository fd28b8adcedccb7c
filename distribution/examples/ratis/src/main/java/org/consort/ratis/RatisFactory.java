package org.consort.ratis;

import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;

/** Creates adapters for Apache Ratis: protocol type {@code ratis}. */
@Component(service = ProtocolFactory.class, property = "consort.protocol=" + RatisFactory.TYPE)
public final class RatisFactory implements ProtocolFactory {

    /** The type of this protocol. */
    public static final String TYPE = "ratis";

    private final Workers workers = new Workers();

    /** Called by the container or the service loader. */
    public RatisFactory() {}

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public boolean isDeterministic() {
        return false;
    }

    @Override
    public void validate(Settings settings, View view) {
        RatisSettings.of(settings);
        if (view.policy() != View.Policy.MAJORITY) {
            throw new IllegalArgumentException(
                    "protocol ratis does not support policy "
                            + (view.policy() == View.Policy.STATIC ? "static" : "last-survivor")
                            + ", because Ratis always counts a majority of the current members; set policy to majority, or use another protocol");
        }
    }

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
        return new RatisProtocol(RatisSettings.of(settings), self, context, workers);
    }

    /**
     * Waits until all servers have shut down. Ratis loads classes during its shutdown, which would fail once the bundle
     * is gone.
     */
    @Deactivate
    void awaitShutdown() throws InterruptedException {
        workers.awaitTermination();
    }
}
