package org.consort.tcp;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import org.consort.links.NetworkErrors;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;

/**
 * Explains an exception of a connection that uses TLS.
 *
 * @param refusal the kind of connection failure that the exception is reported as
 * @param why a human-readable explanation
 */
record TlsFailure(ConnectFailure refusal, String why) {

    static final String REMEDY =
            "set tls.keystore, tls.truststore and tls.password of the transport on all nodes, or on none";

    static TlsFailure of(Throwable thrown) {
        Throwable cause = thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof NotSslRecordException) {
            return new TlsFailure(ConnectFailure.INCOMPATIBLE, "it does not use TLS, but this node does: " + REMEDY);
        }
        if (!(cause instanceof SSLException)) {
            return new TlsFailure(ConnectFailure.SILENT, NetworkErrors.describe(cause));
        }
        for (Throwable each = cause; each != null; each = each.getCause()) {
            if (each instanceof CertificateException) {
                return new TlsFailure(ConnectFailure.DENIED, "its certificate is not trusted: " + each.getMessage());
            }
        }
        String said = NetworkErrors.describe(cause);
        if (said.contains("Empty client certificate")) {
            return new TlsFailure(
                    ConnectFailure.DENIED, "it presented no certificate that this node's trust store trusts");
        }
        return new TlsFailure(
                ConnectFailure.DENIED,
                said.contains("fatal alert")
                        ? "it aborted the handshake, probably because it does not trust this node's certificate: "
                                + said
                        : "the TLS handshake with it failed: " + said);
    }
}
