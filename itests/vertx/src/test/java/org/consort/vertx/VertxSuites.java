package org.consort.vertx;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.eventbus.ClusteredEventBusTest;
import io.vertx.tests.eventbus.FaultToleranceTest;
import io.vertx.tests.eventbus.NodeInfoTest;
import io.vertx.tests.ha.ComplexHATest;
import io.vertx.tests.ha.HATest;
import io.vertx.tests.shareddata.ClusteredAsyncMapTest;
import io.vertx.tests.shareddata.ClusteredAsynchronousLockTest;
import io.vertx.tests.shareddata.ClusteredSharedCounterTest;
import java.util.List;
import org.junit.Test;

/** Vert.x's tests for cluster managers. Each test has a new group. */
public final class VertxSuites {

    private VertxSuites() {}

    public static class EventBus extends ClusteredEventBusTest {
        private final TestCluster cluster = new TestCluster();

        @Override
        protected ClusterManager getClusterManager() {
            return cluster.nextManager();
        }
    }

    public static class Maps extends ClusteredAsyncMapTest {
        private final TestCluster cluster = new TestCluster();

        @Override
        protected ClusterManager getClusterManager() {
            return cluster.nextManager();
        }
    }

    public static class Locks extends ClusteredAsynchronousLockTest {
        private final TestCluster cluster = new TestCluster();

        @Override
        protected ClusterManager getClusterManager() {
            return cluster.nextManager();
        }

        /** Vert.x ignores this test, because its own fake cluster manager fails it. */
        @Test
        @Override
        public void testLockReleasedForClosedNode() throws Exception {
            super.testLockReleasedForClosedNode();
        }

        /** Vert.x ignores this test too. */
        @Test
        @Override
        public void testLockReleasedForKilledNode() throws Exception {
            super.testLockReleasedForKilledNode();
        }
    }

    public static class Counters extends ClusteredSharedCounterTest {
        private final TestCluster cluster = new TestCluster();

        @Override
        protected ClusterManager getClusterManager() {
            return cluster.nextManager();
        }
    }

    public static class NodeInfo extends NodeInfoTest {
        private final TestCluster cluster = new TestCluster();

        @Override
        protected ClusterManager getClusterManager() {
            return cluster.nextManager();
        }
    }

    public static class HighAvailability extends HATest {
        private final TestCluster cluster = new TestCluster();

        @Override
        protected ClusterManager getClusterManager() {
            return cluster.nextManager();
        }
    }

    public static class ComplexHighAvailability extends ComplexHATest {
        private TestCluster cluster = new TestCluster();

        /** The repetitions of a test share this object. */
        @Override
        public void setUp() throws Exception {
            cluster = new TestCluster();
            super.setUp();
        }

        @Override
        protected ClusterManager getClusterManager() {
            return cluster.nextManager();
        }
    }

    public static class FaultTolerance extends FaultToleranceTest {
        private final TestCluster cluster = new TestCluster();

        @Override
        protected ClusterManager getClusterManager() {
            return cluster.nextManager();
        }

        @Override
        protected List<String> getExternalNodeSystemProperties() {
            return cluster.nextJvmOptions();
        }
    }
}
