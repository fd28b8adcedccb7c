package org.consort.vertx;

import static java.util.Objects.requireNonNull;

import io.vertx.core.Completable;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.Health;
import org.consort.Provisional;
import org.consort.objects.DistributedCounter;
import org.consort.objects.DistributedMap;
import org.consort.spi.Blocking;
import org.jspecify.annotations.Nullable;

/**
 * A Vert.x {@link ClusterManager} that keeps the cluster's state in a Consort group. Vert.x finds it on the class path.
 * One object serves one {@code Vertx} instance. See {@code docs/guide/vertx.md}.
 */
@Provisional
public final class ConsortClusterProvider implements ClusterManager {

    private final Optional<Group> given;
    private final Supplier<ClusterSettings> settings;
    private volatile @Nullable Vertx vertx;
    private volatile RegistrationListener registrationListener = new RegistrationListener() {};
    private volatile @Nullable NodeListener nodeListener;
    private volatile @Nullable NodeInfo nodeInfo;
    private volatile @Nullable Joined joined;
    private volatile boolean hasLeft;

    /** What exists once the node has joined its group. */
    private record Joined(
            Group group,
            Optional<EmbeddedNode> ownNode,
            SerializableClasses serializable,
            Nodes nodes,
            Failover failover,
            Registrations registrations,
            Locks locks) {}

    /**
     * Creates a cluster manager that starts a node when Vert.x joins the cluster. Its settings are the system
     * properties {@code consort.*} and the environment variables {@code CONSORT_*}. The join fails if they are invalid.
     */
    public ConsortClusterProvider() {
        this(Optional.empty(), ClusterSettings::ofProcess);
    }

    /**
     * Creates a cluster manager that uses the application's group, which needs the model {@code database}. The group
     * stays open when Vert.x closes.
     */
    public ConsortClusterProvider(Group group) {
        this(Optional.of(group), ClusterSettings::ofProcess);
    }

    ConsortClusterProvider(Optional<Group> given, Supplier<ClusterSettings> settings) {
        this.given = given;
        this.settings = settings;
    }

    /**
     * Returns the group, for Consort's own objects.
     *
     * @throws IllegalStateException if Vert.x has not joined the cluster yet
     */
    public Group group() {
        return joined().group();
    }

    /**
     * Returns the problems of the group, and of this node's HA verticles. Does not block.
     *
     * @throws IllegalStateException if Vert.x has not joined the cluster yet
     */
    public Health health() {
        List<Health.Problem> problems = new ArrayList<>(joined().failover().problems());
        problems.addAll(Health.of(List.of(group())).problems());
        return new Health(problems);
    }

    // Life cycle

    @Override
    public void init(Vertx instance) {
        if (vertx != null) {
            throw new IllegalStateException("this cluster manager already belongs to a Vertx instance: create another");
        }
        vertx = instance;
    }

    @Override
    public void join(Completable<Void> promise) {
        onOwnThread("join", this::joinGroup, promise);
    }

    private void joinGroup() {
        ClusterSettings all = settings.get();
        SerializableClasses serializable = all.serializable();
        Optional<EmbeddedNode> ownNode =
                given.isPresent() ? Optional.empty() : Optional.of(EmbeddedNode.start(all, vertx()));
        try {
            Group group = given.orElseGet(() -> ownNode.orElseThrow().join());
            Blocking.join(group.joined());
            // Vert.x keeps a node's ID for life, whereas a member has a new identity after each rejoin.
            Nodes nodes = new Nodes(group, group.self().name() + "-" + UUID.randomUUID());
            Optional.ofNullable(nodeListener).ifPresent(nodes::listen);
            Registrations registrations = new Registrations(group, nodes.self(), registrationListener);
            Failover failover = new Failover(group, nodes, vertx());
            joined =
                    new Joined(group, ownNode, serializable, nodes, failover, registrations, new Locks(group, vertx()));
        } catch (RuntimeException e) {
            ownNode.ifPresent(EmbeddedNode::close);
            throw e;
        }
    }

    @Override
    public void leave(Completable<Void> promise) {
        hasLeft = true;
        onOwnThread("leave", () -> Optional.ofNullable(joined).ifPresent(ConsortClusterProvider::leave), promise);
    }

    private static void leave(Joined parts) {
        CompletableFuture<Void> removed = CompletableFuture.allOf(
                parts.failover().close(),
                parts.locks().close(),
                parts.registrations().close(),
                parts.nodes().close());
        if (parts.ownNode().isPresent()) {
            parts.ownNode().get().close();
        } else if (!Blocking.awaitUninterruptibly(removed, TimeUnit.SECONDS.toNanos(Registrations.REMOVAL_SECONDS))) {
            throw new IllegalStateException("group '" + parts.group().name()
                    + "' does not answer, so this node's consumers and locks are removed in the background");
        }
    }

    /** Uses no worker of Vert.x, because a join waits without a limit. The thread keeps the JVM alive meanwhile. */
    private void onOwnThread(String name, Runnable task, Completable<Void> promise) {
        Futures.call(
                        vertx(),
                        () -> CompletableFuture.runAsync(task, step -> {
                            Thread thread = new Thread(step, "consort-vertx-" + name);
                            thread.setDaemon(false);
                            thread.start();
                        }))
                .onComplete(promise);
    }

    @Override
    public boolean isActive() {
        return joined != null && !hasLeft && group().state() != Group.State.LEFT;
    }

    // Nodes

    @Override
    public String getNodeId() {
        return joined().nodes().self();
    }

    @Override
    public List<String> getNodes() {
        return joined().nodes().all();
    }

    @Override
    public void nodeListener(NodeListener listener) {
        nodeListener = listener;
        Optional.ofNullable(joined)
                .ifPresent(parts -> parts.nodes().listen(parts.failover().inTurns(listener)));
    }

    @Override
    public void setNodeInfo(NodeInfo info, Completable<Void> promise) {
        nodeInfo = info;
        // The first use of JSON loads too many classes for an event loop.
        onOwnThread("join", () -> Blocking.join(joined().nodes().announce(info)), promise);
    }

    @Override
    public @Nullable NodeInfo getNodeInfo() {
        return nodeInfo;
    }

    @Override
    public void getNodeInfo(String nodeId, Completable<NodeInfo> promise) {
        Futures.call(vertx(), () -> joined().nodes().info(nodeId)).onComplete(promise);
    }

    /** Returns the address on which Consort listens, so that the event bus is by default no easier to reach. */
    @Override
    public String clusterHost() {
        return joined().ownNode().flatMap(EmbeddedNode::bindAddress).orElseGet(this::clusterPublicHost);
    }

    @Override
    public String clusterPublicHost() {
        Group group = group();
        return ClusterSettings.hostOf(group.view()
                .member(group.self().name())
                .map(member -> member.addresses().get(group.stack().transport()))
                .orElseThrow(() -> new IllegalStateException("this node is not in its group: " + group.stateDetail())));
    }

    // The event bus

    @Override
    public void registrationListener(RegistrationListener listener) {
        registrationListener = listener;
    }

    @Override
    public void addRegistration(String address, RegistrationInfo info, Completable<Void> promise) {
        Futures.call(vertx(), () -> joined().registrations().add(address, info)).onComplete(promise);
    }

    @Override
    public void removeRegistration(String address, RegistrationInfo info, Completable<Void> promise) {
        Futures.call(vertx(), () -> joined().registrations().remove(address, info))
                .onComplete(promise);
    }

    @Override
    public void getRegistrations(String address, Completable<List<RegistrationInfo>> promise) {
        // Not on the first sender's context: while that is busy, the messages of all other contexts would wait too.
        Futures.call(() -> joined().registrations().of(address)).onComplete(promise);
    }

    // Shared data

    @Override
    public <K, V> void getAsyncMap(String name, Completable<AsyncMap<K, V>> promise) {
        promise.succeed(new SharedMap<>(group(), name, joined().serializable(), joined().locks()));
    }

    @Override
    @SuppressWarnings("unchecked") // Vert.x uses its own map with strings.
    public <K, V> Map<K, V> getSyncMap(String name) {
        if (name.equals(Failover.MAP)) {
            return (Map<K, V>) joined().failover().open();
        }
        SerializableClasses serializable = joined().serializable();
        return DistributedMap.of(
                group(), SharedMap.storedName(name), new ValueCodec<>(serializable), new ValueCodec<>(serializable));
    }

    @Override
    public void getLockWithTimeout(String name, long timeoutMillis, Completable<Lock> promise) {
        joined().locks().acquire(name, timeoutMillis, promise);
    }

    @Override
    public void getCounter(String name, Completable<Counter> promise) {
        Futures.<Counter>call(() -> CompletableFuture.completedFuture(
                        new SharedCounter(DistributedCounter.of(group().nonBlocking(), name), joined().locks())))
                .onComplete(promise);
    }

    private Vertx vertx() {
        return requireNonNull(vertx, "Vert.x has not initialized this cluster manager");
    }

    private Joined joined() {
        Joined parts = joined;
        if (parts == null) {
            throw new IllegalStateException("Vert.x has not joined the cluster yet");
        }
        return parts;
    }
}
