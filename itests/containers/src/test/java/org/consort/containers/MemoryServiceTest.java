package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the shared memory as an OSGi service. Its bundle is updated while one session reads, writes and watches the
 * memory.
 */
@Tag("full")
class MemoryServiceTest extends ContainerFixture {

    private static final int TIMES = Integer.getInteger("consort.replacements", 20) / 4;

    @Test
    void shared_memory_service_loses_no_data_while_its_bundle_is_replaced() throws Exception {
        Path jar = Jars.memoryLoad(folder);
        for (TestHome home : TestHome.make(folder, "a", "b", "c")) {
            embed(home, jar).awaitService("org.consort.memory.Memory", "(consort.group=test)");
        }
        LoadBundles loads = loads(containers);
        loads.awaitMore();
        LeakCheck check = new LeakCheck();
        for (int i = 0; i < TIMES; i++) {
            check.watch(containers.get(1).bundle("consort-memory"));
            containers.get(1).update("consort-memory", Jars.of("consort-memory"));
            loads.awaitMore();
        }
        assertNothingLost(loads);
        check.awaitNone();
    }

    /** Returns a handle on the {@link Jars#memoryLoad} bundles in these containers. */
    static LoadBundles loads(List<EmbeddedContainer> containers) {
        return new LoadBundles(containers, "memory", "added");
    }

    static void assertNothingLost(LoadBundles loads) throws Exception {
        loads.stop();
        long all = 0;
        for (EmbeddedContainer container : loads.containers()) {
            Await.until("it is idle", () -> loads.report(container).get("idle").equals("true"));
            all += loads.number(container, "added");
        }
        long added = all;
        for (EmbeddedContainer container : loads.containers()) {
            Await.until(
                    "all that was added, with an event for each addition",
                    () -> loads.number(container, "sum") == added && loads.number(container, "observed") == added,
                    () -> added + " were added, but " + loads.report(container));
            Map<String, String> report = loads.report(container);
            System.out.println("memory: " + report);
            assertEquals("0", report.get("torn"), report.toString());
            assertEquals("0", report.get("disordered"), report.toString());
            assertEquals("0", report.get("missed"), report.toString());
            assertTrue(report.get("others").matches("\\{((BUSY|NOT_A_MEMBER)=\\d+(, )?)*}"), report.toString());
        }
    }
}
