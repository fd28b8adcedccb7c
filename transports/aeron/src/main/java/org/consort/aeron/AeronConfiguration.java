package org.consort.aeron;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/**
 * The metatype description of the configuration of one Aeron transport, for management consoles. An underscore in a
 * method name stands for a dot in the setting's name.
 */
@ObjectClassDefinition(
        name = "Consort transport: Aeron",
        description =
                "UDP for data and TCP for control, on one port for all groups of this node. See docs/reference/transports.md.")
@interface AeronConfiguration {

    @AttributeDefinition(description = "Name by which groups refer to this transport; the same on every node")
    String name() default "aeron";

    @AttributeDefinition(description = "Address of this machine to listen on")
    String bind() default "127.0.0.1";

    @AttributeDefinition(
            description = "Port to listen on, for TCP and UDP; 0 for any free port",
            min = "0",
            max = "65535")
    int port() default AeronSettings.DEFAULT_PORT;

    @AttributeDefinition(
            description =
                    "Address that other nodes connect to, as host or host:port, if it differs from the bound address",
            required = false)
    String advertised() default "";

    @AttributeDefinition(
            description = "What runs the media driver: invoked (the groups' threads) or external (another process)")
    String driver() default "invoked";

    @AttributeDefinition(
            description = "Directory of the embedded or external driver's files; by default in shared memory",
            required = false)
    String directory() default "";

    @AttributeDefinition(description = "Length of a term buffer, a power of two; a link uses three at each end")
    int term_bytes() default 2 << 20;

    @AttributeDefinition(
            description = "Maximum datagram size; 0 for automatic: 32 KiB on the same machine, 1408 bytes otherwise")
    int mtu_bytes() default 0;

    @AttributeDefinition(description = "How long the driver, a group or a peer may be silent, in milliseconds")
    int silence_ms() default 10_000;

    @AttributeDefinition(description = "Number of threads that run the groups; 0 for one per core, up to 8")
    int loops() default 0;

    @AttributeDefinition(description = "Idle strategy of the threads: gentle or yield")
    String idle() default "gentle";

    @AttributeDefinition(
            description = "Bytes that may be queued on one link, in addition to its log, before sending returns BUSY")
    int queue_limit_bytes() default 8 << 20;

    @AttributeDefinition(description = "Size of the buffer in which a link's frames are reassembled")
    int receive_buffer_bytes() default 1 << 20;

    @AttributeDefinition(description = "Maximum total size of the driver's files, in bytes")
    long directory_limit_bytes() default 256L << 20;

    @AttributeDefinition(description = "Timeout for each step of establishing a link, in milliseconds")
    int handshake_ms() default 1500;

    @AttributeDefinition(description = "How long closing waits for peers to acknowledge the close, in milliseconds")
    int goodbye_ms() default 500;

    @AttributeDefinition(
            description =
                    "Whether a member is suspected as soon as its port refuses connections. Disable this behind a proxy or a load balancer")
    boolean crash_evidence() default true;
}
