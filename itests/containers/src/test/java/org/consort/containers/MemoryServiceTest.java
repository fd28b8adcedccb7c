package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;

/** The shared memory as a service of the container, whose bundle is updated while it is read, written and watched by one session. */
@Tag("full")
class MemoryServiceTest {

    private static final int TIMES = Integer.getInteger("consort.replacements", 20) / 4;

    @TempDir
    private Path folder;

    private final List<EmbeddedContainer> containers = new ArrayList<>();

    @Test
    void a_shared_memory_is_a_service_of_its_group_and_loses_nothing_while_its_bundle_is_replaced() throws Exception {
        try {
            Path jar = Jars.memoryLoad(folder);
            for (TestHome home : TestHome.make(folder, "a", "b", "c")) {
                EmbeddedContainer container = new EmbeddedContainer(home);
                containers.add(container);
                container.add(jar);
                container.awaitService("org.consort.memory.Memory", "(consort.group=test)");
            }
            LoadBundles loads = loads(containers);
            loads.awaitMore();
            LeakCheck check = new LeakCheck();
            for (int i = 0; i < TIMES; i++) {
                replace(containers.get(1), check);
                loads.awaitMore();
            }
            assertNothingLost(loads);
            check.awaitNone();
        } finally {
            for (EmbeddedContainer container : containers) {
                container.close();
            }
        }
    }

    private static void replace(EmbeddedContainer container, LeakCheck check) throws Exception {
        Bundle bundle = container.bundle("consort-memory");
        check.watch(bundle);
        try (InputStream jar = Files.newInputStream(Jars.of("consort-memory"))) {
            bundle.update(jar);
        }
        assertEquals(Bundle.ACTIVE, bundle.getState());
    }

    /** What {@link Jars#memoryLoad} does in these containers. */
    static LoadBundles loads(List<EmbeddedContainer> containers) {
        return new LoadBundles(containers, "tally", "added");
    }

    static void assertNothingLost(LoadBundles loads) throws Exception {
        loads.stop();
        long all = 0;
        for (EmbeddedContainer container : loads.containers()) {
            Await.until("it rests", () -> loads.report(container).get("rests").equals("true"), () -> "");
            all += loads.number(container, "added");
        }
        long added = all;
        for (EmbeddedContainer container : loads.containers()) {
            Await.until(
                    "all that was added, and heard of it",
                    () -> loads.number(container, "sum") == added && loads.number(container, "heard") == added,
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
