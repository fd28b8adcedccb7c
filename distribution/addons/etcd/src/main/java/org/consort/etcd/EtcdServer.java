package org.consort.etcd;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.NotExecutedException;
import org.consort.ProtocolStack;
import org.consort.Registration;
import org.consort.View;
import org.consort.internal.ClientConnection;
import org.consort.internal.FullHeap;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Serves one table of a group's database to clients of etcd's v3 API. Start one at each member that clients should
 * reach.
 *
 * <pre>{@code
 * Node node = Node.start(NodeSettings.named("a").data(directory));
 * Group group = node.join(EtcdServer.durable(GroupSettings.named("main").seeds(seeds)));
 * try (EtcdServer server = EtcdServer.start(group, Map.of("port", "2379"))) {
 *     ...
 * }
 * }</pre>
 *
 * <p>Requests are linearizable unless the client asks otherwise. They are as durable as the group's stack, and the
 * server logs a warning if that is less than etcd guarantees. docs/reference/etcd.md lists the settings, and the
 * differences from etcd. Thread-safe.
 */
public final class EtcdServer implements AutoCloseable {

    private static final Logger LOG = PlainTextLogger.of(EtcdServer.class);

    /**
     * The maximum size of a gRPC message. As in etcd, it exceeds the request limit, so that a slightly oversized
     * request fails with etcd's own error instead of gRPC's.
     */
    private static final int MESSAGE_BYTES = Routes.REQUEST_BYTES + (512 << 10);

    /**
     * The maximum number of concurrent calls per connection, which keeps one connection from using up the server's
     * limit on calls.
     */
    private static final int CALLS_PER_CONNECTION = Routes.MAX_CALLS / 4;

    /**
     * How long requests may take to finish when the server closes. This time plus {@link #FLUSH_MILLIS} is less than
     * the default of {@code leave.grace.ms}.
     */
    private static final long DRAIN_MILLIS = 4_000;

    private static final long FLUSH_MILLIS = 500;

    private final Group group;
    private final Optional<TlsFiles> tls;
    private final Routes routes;
    private final PortSharing port;
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Threads threads;
    private final Server server;
    private final int portNumber;
    private final String url;
    private final Future<?> checks;
    private String lastWarning = "";
    private int secondsWithoutMajority;

    private EtcdServer(Store store, EtcdSettings settings, Threads threads, OwnerLookup.Owners owners)
            throws IOException {
        this.group = store.group();
        this.threads = threads;
        this.tls = settings.tls();
        ClusterService cluster = new ClusterService(store, settings.isRestricted(), threads.readers());
        this.routes = new Routes(store, settings, cluster, threads);
        this.port = new PortSharing(
                settings,
                settings.isPrivate()
                        ? new OwnerLookup(owners, threads.readers())::isOwn
                        : client -> CompletableFuture.completedFuture(true),
                routes::hasPermittedCall,
                store::isJoining,
                channel -> JsonGateway.install(channel, routes, store));
        this.server = NettyServerBuilder.forAddress(settings.address())
                .channelFactory(port::newServerChannel)
                .bossEventLoopGroup(threads.loops())
                .workerEventLoopGroup(threads.loops())
                // PortSharing already sets this option. Setting it again would log a stack trace for each client that
                // has disconnected in the meantime.
                .withChildOption(ChannelOption.SO_KEEPALIVE, null)
                .directExecutor()
                .fallbackHandlerRegistry(new GrpcMethods(routes, port))
                // Use a fixed window. With an adaptive window, every burst of requests costs a ping and its reply.
                .flowControlWindow(MESSAGE_BYTES)
                .maxInboundMessageSize(MESSAGE_BYTES)
                // Disable compression, as etcd does. With gzip, a few bytes from any client could make the event loop
                // decompress megabytes.
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION)
                .maxConnectionIdle(JsonGateway.IDLE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(1, TimeUnit.MINUTES)
                .build()
                .start();
        this.portNumber = server.getPort();
        this.url = settings.url(portNumber);
        this.checks = threads.loop()
                .scheduleWithFixedDelay(FullHeap.skipping(() -> tryCheck(store, cluster)), 0, 1, TimeUnit.SECONDS);
        LOG.info("group={} serves table '{}' to etcd clients at {}", group.name(), settings.table(), url);
        closeBeforeLeaving();
    }

    /**
     * Opens the port. The group need not have joined yet; until then, gRPC connections and requests wait. The server
     * {@linkplain #close closes} when the node leaves the group.
     *
     * @param settings such as {@code host} (127.0.0.1), {@code port} (2379; 0 for any) and {@code table} ({@code etcd})
     * @throws IllegalArgumentException if a setting is unknown or invalid, or if the group has no database
     * @throws IOException if the port can't be opened
     */
    public static EtcdServer start(Group group, Map<String, String> settings) throws IOException {
        return start(
                group,
                EtcdSettings.of(Map.copyOf(settings), Path.of("")),
                CompletableFuture.completedFuture(group),
                ClientConnection::owners);
    }

    /**
     * Opens the port, with settings that are already parsed.
     *
     * @param stackChosen a future that completes when the group's stack has been chosen; writes wait for it
     */
    static EtcdServer start(
            Group group, EtcdSettings settings, CompletableFuture<?> stackChosen, OwnerLookup.Owners owners)
            throws IOException {
        Store store = new Store(group, settings, stackChosen);
        Threads threads = Threads.start();
        try {
            return new EtcdServer(store, settings, threads, owners);
        } catch (IOException e) {
            threads.stop();
            throw new IOException(EtcdSettings.PID + ": cannot listen on "
                    + settings.address().getHostString() + ":"
                    + settings.address().getPort() + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage()
                    + ". Stop the program that has the port, or choose another one");
        } catch (RuntimeException | Error e) {
            threads.stop();
            throw e;
        }
    }

    /**
     * Returns a copy of a group's settings with etcd's durability: the quorum protocol, with its log on disk. The node
     * needs a data directory.
     */
    public static GroupSettings durable(GroupSettings settings) {
        return settings.protocol("quorum").with("quorum.storage", "durable");
    }

    /** Returns the URL at which clients reach this server. */
    public String url() {
        return url;
    }

    /** Returns the port that this server listens on. */
    public int port() {
        return portNumber;
    }

    /** Returns what has stopped working for good, if anything. May be called from any thread. */
    Optional<String> failure() {
        // Asks isClosing last, because a close sets it first.
        if (checks.isDone() && !isClosing.get()) {
            return Optional.of("its periodic checks have ended");
        } else if (!port.isOpen() && !isClosing.get()) {
            return Optional.of("its port has closed");
        }
        return BrokenClasses.first().map(error -> "a class can't be used (" + error.getMessage() + ")");
    }

    List<Group.Condition> certificateConditions() {
        return tls.map(TlsFiles::conditions).orElse(List.of());
    }

    /** Throws {@link IllegalArgumentException} if a server with these settings must not replace this one. */
    void checkSuccessor(EtcdSettings next) {
        tls.ifPresent(own -> next.tls().ifPresent(own::checkSuccessor));
    }

    /**
     * Closes the port, which makes the clients fail over to other nodes. Streams end immediately, and other requests
     * get four seconds to finish. Returns when all connections are closed. The node stays in its group.
     */
    @Override
    public void close() {
        beginClosing();
        closed.join();
    }

    private void closeBeforeLeaving() {
        try {
            Registration delay = group.delayLeave(limit -> beginClosing());
            closed.thenRun(delay::close);
        } catch (NotExecutedException isLeaving) {
            beginClosing();
        }
    }

    private void beginClosing() {
        if (!isClosing.getAndSet(true)) {
            try {
                LOG.info("group={} closes its etcd port {}", group.name(), url);
                new Thread(this::drain, "consort-etcd-close").start();
            } catch (OutOfMemoryError e) {
                isClosing.set(false);
                throw e;
            }
        }
    }

    /**
     * Shuts the server down gracefully. It avoids gRPC's {@code shutdownNow}, which would end the calls with CANCELLED
     * and thereby make etcd's client retry writes and abandon watches.
     */
    private void drain() {
        try {
            // This sends GOAWAY, so that clients do not reopen their streams on this server.
            server.shutdown();
            threads.loop().execute(routes::drain);
            if (!port.awaitClosed(DRAIN_MILLIS)) {
                threads.loop().execute(routes::timeOutAll);
                port.awaitClosed(FLUSH_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            threads.stop();
            closed.complete(null);
        }
    }

    /**
     * Runs the periodic checks and logs any exception, which would otherwise make the scheduler cancel all later
     * checks.
     */
    private void tryCheck(Store store, ClusterService cluster) {
        try {
            check(store, cluster);
        } catch (NotExecutedException e) {
            LOG.debug("group={} has no database at the moment", group.name(), e);
        } catch (RuntimeException e) {
            LOG.error("group={} a periodic check of the etcd server has failed", group.name(), e);
        }
    }

    private void check(Store store, ClusterService cluster) {
        if (store.hasLeft()) {
            beginClosing();
            return;
        }
        port.resumeAccepting();
        routes.closeAbandoned();
        tls.ifPresent(files -> files.reload(threads.readers()));
        routes.checkLeader();
        routes.closeSlowReaders();
        cluster.announce(url);
        String warning = store.isStackChosen() ? configurationWarning(group) : "";
        if (!warning.isEmpty() && !warning.equals(lastWarning)) {
            LOG.warn(
                    "group={} guarantees less than etcd clients expect: {}; see docs/reference/etcd.md",
                    group.name(),
                    warning);
        }
        lastWarning = warning;
        secondsWithoutMajority = store.awaitsFirstMajority() ? secondsWithoutMajority + 1 : 0;
        if (secondsWithoutMajority % 60 == 10) {
            LOG.warn(
                    "group={} has no etcd keys yet, and serves no etcd clients until a majority of {} has joined: start the other nodes, and check the seeds. If these names are wrong, see \"Policies\" in docs/reference/configuration.md",
                    group.name(),
                    group.view().quorumOf());
        }
    }

    /**
     * Returns a warning that describes how the group's guarantees are weaker than etcd's, or an empty string if they
     * are not weaker.
     */
    static String configurationWarning(Group group) {
        if (group.state() == Group.State.ACTIVE && group.view().policy() == View.Policy.LAST_SURVIVOR) {
            return "with the policy 'last-survivor', both sides of a partition accept writes, and all keys are lost if all"
                    + " nodes stop. Move the keys to a group with another policy";
        }
        ProtocolStack stack = group.stack();
        return stack.protocol().equals("quorum")
                        && "durable".equalsIgnoreCase(stack.settings().get("storage"))
                ? ""
                : "with the stack '" + stack
                        + "', all keys are lost if all nodes stop. Set 'protocol = quorum' and 'quorum.storage = durable'";
    }
}
