package org.consort.aeron;

import org.consort.links.NetworkErrors;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.spi.transport.TransportFactory;

/** Opens Aeron transports in a plain JVM. */
public final class AeronTransportFactory implements TransportFactory {

    /** Creates the factory. Called by {@link java.util.ServiceLoader}. */
    public AeronTransportFactory() {}

    @Override
    public String type() {
        return AeronTransport.TYPE;
    }

    @Override
    public void validate(Settings settings) {
        AeronSettings.read(settings);
    }

    @Override
    public Transport open(Settings settings) {
        AeronSettings read = AeronSettings.read(settings);
        try {
            return new AeronTransport(read);
        } catch (LinkageError e) {
            throw new IllegalStateException(
                    "transport aeron cannot access the JVM's memory (" + NetworkErrors.describe(e)
                            + "): start the JVM with --add-exports java.base/jdk.internal.misc=ALL-UNNAMED."
                            + " In Felix or Karaf, also add jdk.internal.misc to org.osgi.framework.system.packages.extra",
                    e);
        }
    }
}
