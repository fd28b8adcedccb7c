package org.consort.benchmarks;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The products that can be measured. */
enum Product {
    CONSORT("consort", ConsortAdapter.over("ring"), true, ConsortAdapter.OPTIONS),
    CONSORT_QUORUM("consort-quorum", ConsortAdapter.over("quorum"), true, ConsortAdapter.OPTIONS),
    CONSORT_RATIS("consort-ratis", ConsortAdapter.over("ratis"), true, ConsortAdapter.OPTIONS),
    /** The public API, with deliveries on the callback thread. */
    CONSORT_API(
            "consort-api",
            ConsortApiAdapter::new,
            true,
            Set.of("policy", "bootstrap", "protocol", "jar", "slow", "transport", "security")),
    /**
     * A ring that only forwards messages and does not order them. It shows the upper bound for a ring protocol on this
     * machine.
     */
    RING("ring", RingAdapter::new, false, Set.of()),
    JGROUPS_SEQUENCER("jgroups-tcp", JGroupsAdapter.with("SEQUENCER"), true, JGroupsStack.OPTIONS),
    JGROUPS_SEQUENCER2("jgroups-tcp-seq2", JGroupsAdapter.with("SEQUENCER2"), true, JGroupsStack.OPTIONS),
    JGROUPS_RAFT("jgroups-raft", JGroupsRaftAdapter::new, true, JGroupsRaftAdapter.OPTIONS),
    ZOOKEEPER("zookeeper", ZooKeeperAdapter::new, true, ZooKeeperAdapter.OPTIONS),
    HAZELCAST("hazelcast", (location, sink) -> new HazelcastAdapter(location), true, HazelcastAdapter.OPTIONS),
    ETCD("etcd", (location, sink) -> new EtcdAdapter(location), true, Set.of());

    private static final int BIG_MESSAGE = 16 * 1024;
    private static final int WINDOW = 1024;
    private static final int HUGE_MESSAGE = 1 << 19;
    private static final int HUGE_WINDOW = 16;

    private final String word;
    private final ProductAdapter.Factory factory;
    private final boolean ordersTotally;
    private final Set<String> options;

    Product(String word, ProductAdapter.Factory factory, boolean ordersTotally, Set<String> options) {
        this.word = word;
        this.factory = factory;
        this.ordersTotally = ordersTotally;
        this.options = options;
    }

    static Product named(String word) {
        return Arrays.stream(values())
                .filter(product -> product.word.equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown peer '" + word + "': one of "
                        + Arrays.stream(values()).map(Product::word).collect(Collectors.joining(", "))
                        + " is needed"));
    }

    String word() {
        return word;
    }

    ProductAdapter.Factory factory() {
        return factory;
    }

    /**
     * Returns true if the product orders messages totally. For a product that only forwards messages, only the order
     * per sender is checked.
     */
    boolean ordersTotally() {
        return ordersTotally;
    }

    /** Returns true if the product can send messages, and false if it only offers a map. */
    boolean hasMessages() {
        return this != ZOOKEEPER && this != ETCD && this != HAZELCAST;
    }

    /**
     * Returns true if the product accepts this option. For Consort, every key with a dot is accepted, because Consort
     * validates its own settings.
     */
    boolean knows(String option) {
        return options.contains(option) || (isConsort() && option.indexOf('.') > 0);
    }

    private boolean isConsort() {
        return word.startsWith("consort");
    }

    /**
     * Returns how many messages of this size each sender keeps in flight. The values were the best in a short parameter
     * sweep on two cores.
     */
    int window(int size) {
        if (size < BIG_MESSAGE) {
            return WINDOW;
        }
        if (size >= HUGE_MESSAGE) {
            return HUGE_WINDOW;
        }
        return this == RING ? 128 : 256;
    }

    /** The JVM flags that this product needs in addition to the common ones. */
    List<String> jvmFlags() {
        return switch (this) {
            case JGROUPS_SEQUENCER, JGROUPS_SEQUENCER2, JGROUPS_RAFT -> JGroupsStack.JVM_FLAGS;
            default -> List.of();
        };
    }
}
