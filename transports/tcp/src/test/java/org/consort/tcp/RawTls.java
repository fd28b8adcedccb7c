package org.consort.tcp;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.consort.certificates.Authority;

/** Creates plain JDK TLS sockets, with which a test can act as a client or server that sends arbitrary bytes. */
final class RawTls {

    private RawTls() {}

    private static SSLContext context(Authority authority, String name) throws IOException {
        try {
            KeyManager[] keys = new KeyManager[0];
            if (!name.isEmpty()) {
                KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
                factory.init(
                        store(authority.password().resolveSibling(name + ".p12")), Authority.PASSWORD.toCharArray());
                keys = factory.getKeyManagers();
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store(authority.trusted()));
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static KeyStore store(Path file) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, Authority.PASSWORD.toCharArray());
        }
        return store;
    }

    /**
     * Connects to a loopback port with the certificate for the given name, or without a certificate if the name is
     * empty.
     */
    static SSLSocket dial(int port, Authority authority, String name) throws IOException {
        SSLSocket socket = (SSLSocket)
                context(authority, name).getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(30_000);
        return socket;
    }

    /** Opens a server socket that presents the certificate for the given name. */
    static SSLServerSocket listen(Authority authority, String name) throws IOException {
        return (SSLServerSocket) context(authority, name)
                .getServerSocketFactory()
                .createServerSocket(0, 5, InetAddress.getLoopbackAddress());
    }
}
