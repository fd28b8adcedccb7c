package com.example.unix;

import java.nio.file.Path;
import org.consort.links.LinkSettings;
import org.consort.spi.Settings;
import org.consort.spi.transport.Transport;
import org.consort.spi.transport.TransportFactory;

/** Opens the transport. A plain JVM finds this class in {@code META-INF/services}. */
public final class UnixTransportFactory implements TransportFactory {

    static final String TYPE = "unix";

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public void validate(Settings settings) {
        LinkSettings.local(TYPE, settings, "path");
        if (!UnixTransport.isAddress(settings.text("path", ""))) {
            throw new IllegalArgumentException("transport unix: set 'path' to an absolute path of at most 100 bytes");
        }
    }

    @Override
    public Transport open(Settings settings) {
        validate(settings);
        return new UnixTransport(LinkSettings.local(TYPE, settings, "path"), Path.of(settings.text("path", "")));
    }
}
