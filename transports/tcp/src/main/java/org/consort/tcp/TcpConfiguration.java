package org.consort.tcp;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/**
 * The metatype description of the configuration of one TCP transport, for management consoles. An underscore in a
 * method name stands for a dot in the setting's name.
 */
@ObjectClassDefinition(
        name = "Consort transport: TCP",
        description = "One listening port for all groups of this node. See docs/reference/transports.md.")
@interface TcpConfiguration {

    @AttributeDefinition(description = "Name by which groups refer to this transport; the same on every node")
    String name() default "tcp";

    @AttributeDefinition(description = "Address of this machine to listen on")
    String bind() default "127.0.0.1";

    @AttributeDefinition(description = "Port to listen on; 0 for any free port", min = "0", max = "65535")
    int port() default TcpSettings.DEFAULT_PORT;

    @AttributeDefinition(
            description =
                    "Address that other nodes connect to, as host or host:port, if it differs from the bound address",
            required = false)
    String advertised() default "";

    @AttributeDefinition(description = "auto, epoll or nio")
    String io() default "auto";

    @AttributeDefinition(description = "Number of threads that run the groups; 0 for one per core, up to 8")
    int loops() default 0;

    @AttributeDefinition(description = "Bytes that may be queued on one link before sending returns BUSY")
    int queue_limit_bytes() default 8 << 20;

    @AttributeDefinition(description = "Bytes that a link reads at once")
    int receive_buffer_bytes() default 256 << 10;

    @AttributeDefinition(description = "Handshake timeout, in milliseconds; 0 for 2000, or 10000 with TLS")
    int handshake_ms() default 0;

    @AttributeDefinition(description = "How long closing waits for peers to acknowledge the close, in milliseconds")
    int goodbye_ms() default 500;

    @AttributeDefinition(
            description =
                    "Whether a member is suspected as soon as its port refuses connections. Disable this behind a proxy or a load balancer")
    boolean crash_evidence() default true;

    @AttributeDefinition(
            description = "PKCS #12 file with this node's private key and certificates, for TLS; empty for none",
            required = false)
    String tls_keystore() default "";

    @AttributeDefinition(description = "PKCS #12 file with the trusted CA certificates", required = false)
    String tls_truststore() default "";

    @AttributeDefinition(description = "File with the password of both stores", required = false)
    String tls_password() default "";
}
