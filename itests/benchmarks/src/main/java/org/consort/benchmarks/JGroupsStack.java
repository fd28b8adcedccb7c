package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.processes.Await;
import org.consort.processes.Program;

/**
 * The parts of a JGroups configuration that the JGroups and jgroups-raft adapters share: the settings of the shipped
 * tcp.xml, adjusted by the options of a run.
 */
public final class JGroupsStack {

    static final Set<String> OPTIONS = Set.of("nodelay", "bundler", "vthreads", "credits", "transport");

    /**
     * The JVM flags that make JGroups use the JDK's logger. With SLF4J, JGroups formats every trace message even if it
     * is not logged.
     */
    public static final List<String> JVM_FLAGS = List.of("-Djgroups.use.jdk_logger=true");

    private static final long SETTLING_NANOS = 1_000_000_000;
    private static final String STORE_PASSWORD = "benchmark";

    private JGroupsStack() {}

    /**
     * Waits for a second after a view is installed. SEQUENCER sends only one message at a time while its view is new,
     * and the measurement must exclude that period.
     */
    static void settle() {
        Await.sleepUntil(System.nanoTime() + SETTLING_NANOS);
    }

    static String transport(MemberLocation location) throws IOException, InterruptedException {
        return """
                <%s bind_addr="%s" bind_port="%d" diag.enabled="false"
                     bundler_type="%s" bundler.max_size="64K" bundler.capacity="16k" message_processing_policy="max"
                     thread_pool.min_threads="0" thread_pool.max_threads="200" thread_pool.keep_alive_time="60s"
                     use_virtual_threads="%s"/>
                <TCPPING async_discovery="true" initial_hosts="%s" port_range="0"/>
                <MERGE3 min_interval="10s" max_interval="30s"/>
                """.formatted(
                        protocol(location),
                        location.host(),
                        location.port(0),
                        location.options().text("bundler", "pd"),
                        location.options().text("vthreads", "true"),
                        hosts(location));
    }

    /** Returns the name of the transport protocol, followed by the attributes that only this protocol has. */
    private static String protocol(MemberLocation location) throws IOException, InterruptedException {
        String transport = location.options().text("transport", "tcp");
        return switch (transport) {
            case "tcp" -> tcp(location);
            case "tls" -> tcp(location) + tls(location);
            // Without IP multicast, like Consort over Aeron. The buffers have the sizes of the shipped udp.xml.
            case "udp" -> "UDP ip_mcast=\"false\" ucast_recv_buf_size=\"5M\" ucast_send_buf_size=\"5M\"";
            default -> throw new IllegalArgumentException("transport=" + transport + ": tcp, tls or udp is needed");
        };
    }

    private static String tcp(MemberLocation location) {
        return """
                TCP recv_buf_size="0" send_buf_size="0" sock_conn_timeout="300ms" tcp_nodelay="%s"
                    buffered_input_stream_size="65536" buffered_output_stream_size="65536"
                """.formatted(location.options().text("nodelay", "true"));
    }

    /** Returns the attributes for mutual TLS. All members use one self-signed key, which the first member creates. */
    private static String tls(MemberLocation location) throws IOException, InterruptedException {
        Path store = location.folder().resolveSibling("jgroups.p12");
        location.awaitTurn();
        if (location.index() == 0) {
            List<String> key = List.of("-alias", "bench", "-keyalg", "EC", "-dname", "CN=bench");
            Program.jdk("keytool", "-genkeypair", key, "-keystore", store, "-storepass", STORE_PASSWORD)
                    .run()
                    .expect(0);
        }
        return """
                tls.enabled="true" tls.client_auth="NEED" tls.keystore_alias="bench"
                tls.keystore_path="%1$s" tls.keystore_password="%2$s"
                tls.truststore_path="%1$s" tls.truststore_password="%2$s"
                """.formatted(store, STORE_PASSWORD);
    }

    static String detection(MemberLocation location) {
        String sockets = "<FD_SOCK2 bind_addr=\"" + location.host() + "\"/>";
        return sockets + (location.fastDetection() ? """
                <FD_ALL3 timeout="1s" interval="200"/><VERIFY_SUSPECT2 timeout="100ms"/>
                """ : """
                <FD_ALL3 timeout="40s" interval="5s"/><VERIFY_SUSPECT2 timeout="1.5s"/>
                """);
    }

    /**
     * Returns the configuration of the flow control protocols. MFC must be below UFC: otherwise MFC's credit messages
     * wait for UFC credits, and the group stalls for seconds.
     */
    static String credits(MemberLocation location) {
        return """
                <MFC max_credits="%1$s" min_threshold="0.4"/><UFC max_credits="%1$s" min_threshold="0.4"/>
                """.formatted(location.options().text("credits", "2M"));
    }

    private static String hosts(MemberLocation location) {
        return IntStream.range(0, location.members())
                .mapToObj(member -> location.host(member) + "[" + location.port(member, 0) + "]")
                .collect(Collectors.joining(","));
    }
}
