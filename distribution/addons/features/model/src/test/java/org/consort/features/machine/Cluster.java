package org.consort.features.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.consort.Group;
import org.consort.GroupAdmin;
import org.consort.GroupSpi;
import org.consort.Member;
import org.consort.Registration;
import org.consort.SecurityLevel;
import org.consort.SecurityStatus;
import org.consort.feature.BundleArtifact;
import org.consort.feature.Deployment;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.feature.Features;
import org.consort.spi.feature.FeatureBackend;
import org.consort.spi.feature.FeatureRuntime;
import org.consort.spi.feature.FeatureTask;
import org.consort.spi.feature.StoredFeatures;
import org.consort.spi.model.MemoryBudget;
import org.consort.testkit.abstraction.ClusterNode;
import org.consort.testkit.abstraction.ModelCluster;

/**
 * A test cluster with the members {@code m0}, {@code m1}, ... Their runtimes record all calls, and fail or hang when a
 * test configures them to.
 */
final class Cluster extends ModelCluster<Cluster.Node> {

    /** The calls of all runtimes, such as {@code "m0 start [g:shop:1]"}. */
    final List<String> calls = new ArrayList<>();

    SecurityLevel security = SecurityLevel.ENCRYPTED;
    List<String> secrets = List.of("k1");
    boolean allowsUnprotected;
    long limitBytes = Jars.MAX_BYTES;
    long stateLimitBytes = MemoryBudget.NOMINAL.stateLimitBytes();
    long reportedBytes;

    /** Creates a cluster of the given size whose members have no feature runtime. */
    Cluster(int size) {
        this(size, 0);
    }

    Cluster(int size, long bootstrapMillis) {
        super(size, bootstrapMillis);
        start();
    }

    /** Returns a cluster whose members all have a runtime and are ready. */
    static Cluster ready(int size) {
        Cluster cluster = new Cluster(size);
        cluster.nodes.forEach(Node::attach);
        cluster.settle();
        cluster.calls.clear();
        return cluster;
    }

    /** Returns a feature with one bundle, whose content depends only on the version and the size. */
    static FeatureArchive feature(String name, int version, int jarBytes) {
        byte[] jar = new byte[jarBytes];
        new Random(version).nextBytes(jar);
        return FeatureArchive.builder("g:" + name + ":" + version, "{}")
                .bundle("g:bundle:" + version, jar)
                .build();
    }

    @Override
    protected Node newNode(Member member) {
        return new Node(this, member);
    }

    Node node(int index) {
        return nodes.get(index);
    }

    /** Submits a change at the oldest member, and runs the cluster until only timers and hanging calls are left. */
    CompletableFuture<Deployment> submit(FeatureChange change) {
        CompletableFuture<Deployment> result = node(0).features().submit(change);
        settle();
        assertSameState(Node::save);
        return result;
    }

    /** Returns the recorded calls of one kind, such as {@code start}. */
    List<String> calls(String kind) {
        return calls.stream().filter(call -> call.contains(" " + kind + " ")).toList();
    }

    /** Returns the features that each member runs. */
    List<String> running() {
        return nodes.stream().map(node -> node.running).toList();
    }

    private Group secured(Group group) {
        return (Group) Proxy.newProxyInstance(
                Group.class.getClassLoader(),
                new Class<?>[] {Group.class, GroupAdmin.class, GroupSpi.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "admin", "spi" -> proxy;
                    case "security" ->
                        new SecurityStatus(security, security, security != SecurityLevel.NONE, List.of(), List.of());
                    case "sign" -> sign((byte[]) arguments[0]);
                    default -> method.invoke(group, arguments);
                });
    }

    private List<String> sign(byte[] content) {
        return secrets.stream().map(secret -> secret + Arrays.hashCode(content)).toList();
    }

    static final class Node extends ClusterNode<FeaturesStateMachine> implements FeatureRuntime {

        Predicate<String> fails = call -> false;
        Predicate<String> hangs = call -> false;
        Predicate<String> operators = member -> true;
        int primaries;
        String running = "[]";
        StoredFeatures disk = new StoredFeatures(FeatureSet.EMPTY, Map.of(), Instant.EPOCH);

        /** The last call that hung. The test may complete it. */
        CompletableFuture<?> hanging = new CompletableFuture<>();

        private final Cluster cluster;

        Node(Cluster cluster, Member member) {
            super(
                    cluster,
                    member,
                    group -> new FeaturesModel(
                            new LocalRegistry(cluster.secured(group), cluster.limitBytes, cluster.allowsUnprotected)),
                    FeaturesStateMachine.class);
            this.cluster = cluster;
        }

        @Override
        public MemoryBudget memory() {
            return new MemoryBudget() {
                @Override
                public long stateLimitBytes() {
                    return cluster.stateLimitBytes;
                }

                @Override
                public void reportState(long bytes) {
                    cluster.reportedBytes = bytes;
                }
            };
        }

        Features features() {
            return (Features) model.api();
        }

        Registration attach() {
            return ((FeatureBackend) model.api()).attach(this);
        }

        @Override
        public boolean isOperator(String member) {
            return operators.test(member);
        }

        @Override
        public CompletableFuture<Optional<StoredFeatures>> storedAfter(long revision) {
            if (fails.test("read")) {
                return CompletableFuture.failedFuture(new IOException("no read"));
            }
            return CompletableFuture.completedFuture(
                    Optional.of(disk).filter(stored -> stored.features().revision() > revision));
        }

        @Override
        public CompletableFuture<Integer> prepare(FeatureTask task) {
            return call("prepare", task, primaries, () -> {});
        }

        @Override
        public CompletableFuture<Void> start(FeatureTask task) {
            running = ids(task);
            return call("start", task, null, () -> {});
        }

        @Override
        public CompletableFuture<Void> commit(FeatureTask task) {
            return call("commit", task, null, () -> {
                running = ids(task);
                disk = new StoredFeatures(task.all(), jars(task), Instant.EPOCH);
            });
        }

        private <T> CompletableFuture<T> call(String kind, FeatureTask task, T result, Runnable effect) {
            String call = kind + " " + ids(task);
            cluster.calls.add(member.name() + " " + call);
            if (fails.test(call)) {
                return CompletableFuture.failedFuture(new IOException("no " + kind));
            }
            effect.run();
            if (!hangs.test(call)) {
                return CompletableFuture.completedFuture(result);
            }
            CompletableFuture<T> open = new CompletableFuture<>();
            hanging = open;
            return open;
        }

        private static String ids(FeatureTask task) {
            return task.selected().stream().map(FeatureDefinition::id).toList().toString();
        }

        private static Map<String, ByteBuffer> jars(FeatureTask task) {
            Map<String, ByteBuffer> jars = new HashMap<>();
            for (BundleArtifact bundle : task.all().bundles()) {
                try {
                    jars.put(
                            bundle.sha256(),
                            ByteBuffer.wrap(task.jars().open(bundle).readAllBytes()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return jars;
        }
    }
}
