package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the database as an OSGi service. Its bundle is updated while clients write to the database and watch it. */
@Tag("full")
class DatabaseServiceTest extends ContainerFixture {

    private static final int TIMES = Integer.getInteger("consort.replacements", 20) / 2;

    @Test
    void database_service_loses_no_data_while_its_bundle_is_replaced() throws Exception {
        Path jar = Jars.databaseLoad(folder);
        for (TestHome home : TestHome.make(folder, "a", "b", "c")) {
            embed(home, jar).awaitService("org.consort.database.Database", "(consort.group=test)");
        }
        LoadBundles loads = loads(containers);
        loads.awaitMore();
        for (int i = 0; i < TIMES; i++) {
            containers.get(1).update("consort-database", Jars.of("consort-database"));
            loads.awaitMore();
        }
        addModel();
        assertNothingLost(loads);
    }

    private void addModel() throws Exception {
        String api = "java.util.function.LongSupplier";
        Path jar = Jars.counter(folder, false);
        for (EmbeddedContainer container : containers) {
            container.add(jar);
            container.awaitNoService(api);
        }
        EmbeddedContainer first = containers.get(0);
        Await.until(
                "all members have announced the model",
                () -> ((CompletableFuture<?>) first.ask("admin", "raiseVersionLevels"))
                        .handle((levels, refusal) -> String.valueOf(levels).contains("counter, level=0"))
                        .join(),
                first::log);
        for (EmbeddedContainer container : containers) {
            container.awaitService(api, "(consort.group=test)");
        }
    }

    /** Returns a handle on the {@link Jars#databaseLoad} bundles in these containers. */
    static LoadBundles loads(List<EmbeddedContainer> containers) {
        return new LoadBundles(containers, "database", "acknowledged");
    }

    static void assertNothingLost(LoadBundles loads) throws Exception {
        loads.stop();
        for (EmbeddedContainer container : loads.containers()) {
            Await.until(
                    "all replies",
                    () -> loads.number(container, "open") == 0,
                    () -> loads.ask(container, "report") + "");
        }
        for (EmbeddedContainer container : loads.containers()) {
            Await.until(
                    "the same rows, with an event for each",
                    () -> loads.ask(container, "rows")
                                    .get("digest")
                                    .equals(loads.ask(loads.containers().get(0), "rows")
                                            .get("digest"))
                            && loads.ask(container, "rows")
                                    .get("observed")
                                    .equals(loads.ask(container, "rows").get("rows")),
                    () -> loads.ask(container, "rows") + " but "
                            + loads.ask(loads.containers().get(0), "rows"));
            Map<String, String> report = loads.ask(container, "rows");
            System.out.println("database: " + report);
            assertEquals("0", report.get("lost"), report.toString());
            assertEquals("0", report.get("disordered"), report.toString());
            assertEquals("0", report.get("compacted"), report.toString());
            assertTrue(report.get("others").matches("\\{((BUSY|NOT_A_MEMBER)=\\d+(, )?)*}"), report.toString());
        }
    }
}
