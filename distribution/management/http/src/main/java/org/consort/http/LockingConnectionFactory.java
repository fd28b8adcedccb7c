package org.consort.http;

import java.util.concurrent.locks.ReentrantLock;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.internal.HttpConnection;

/**
 * Creates HTTP connections that only one thread reads at a time. This works around a race in Jetty 12.1.16.
 *
 * <p>Jetty answers an invalid or incomplete header on a second thread, and then resumes reading. The first thread may
 * not have released the connection's buffer yet, so both may use and release it. The buffer comes from a pool, and may
 * belong to another client by then.
 */
final class LockingConnectionFactory extends HttpConnectionFactory {

    LockingConnectionFactory(HttpConfiguration configuration) {
        super(configuration);
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
        HttpConnection connection = new HttpConnection(getHttpConfiguration(), connector, endPoint) {
            private final ReentrantLock reading = new ReentrantLock();

            @Override
            public void onFillable() {
                reading.lock();
                try {
                    super.onFillable();
                } finally {
                    reading.unlock();
                }
            }
        };
        connection.setTransferEncodingChunkMaxLength(getTransferEncodingChunkMaxLength());
        return configure(connection, connector, endPoint);
    }
}
