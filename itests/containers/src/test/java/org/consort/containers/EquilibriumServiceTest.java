package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests equilibrium agreement as an OSGi service. Its bundle is updated while all members propose values. */
@Tag("full")
class EquilibriumServiceTest extends ContainerFixture {

    private static final int TIMES = Integer.getInteger("consort.replacements", 20) / 5;

    @Test
    void members_reach_agreement_while_the_equilibrium_bundle_is_replaced() throws Exception {
        Path jar = Jars.equilibriumLoad(folder);
        for (TestHome home : TestHome.make(folder, "a", "b", "c")) {
            embed(home, jar).awaitService("org.consort.equilibrium.Equilibrium", "(consort.group=test)");
        }
        LoadBundles loads = loads(containers);
        loads.awaitMore();
        LeakCheck check = new LeakCheck();
        for (int i = 0; i < TIMES; i++) {
            check.watch(containers.get(1).bundle("consort-equilibrium"));
            containers.get(1).update("consort-equilibrium", Jars.of("consort-equilibrium"));
            loads.awaitMore();
        }
        assertAgreed(loads);
        check.awaitNone();
    }

    /**
     * Returns a handle on the {@link Jars#equilibriumLoad} bundles in these containers. Progress means that a member's
     * proposals are learned, even though all members keep proposing.
     */
    static LoadBundles loads(List<EmbeddedContainer> containers) {
        return new LoadBundles(containers, "equilibrium", "learned");
    }

    static void assertAgreed(LoadBundles loads) throws Exception {
        Map<String, String> proposed = new TreeMap<>();
        loads.stop();
        for (EmbeddedContainer container : loads.containers()) {
            Await.until(
                    "all that it proposed",
                    () -> "true".equals(loads.report(container).get("idle"))
                            && loads.number(container, loads.done())
                                    >= Long.parseLong(loads.report(container).get("proposed")),
                    () -> loads.report(container).toString());
            Map<String, String> report = loads.report(container);
            proposed.put(report.get("own"), report.get("proposed"));
        }
        for (EmbeddedContainer container : loads.containers()) {
            Await.until(
                    proposed + ", settled",
                    () -> {
                        Map<String, String> report = loads.report(container);
                        return "true".equals(report.get("settled"))
                                && proposed.toString().equals(report.get("value"));
                    },
                    () -> loads.report(container) + container.log());
        }
        String answer = loads.ask(loads.containers().get(2), "freeze").get("answer");
        assertTrue(answer.startsWith("Done[") && answer.contains(proposed.toString()), answer);
        for (EmbeddedContainer container : loads.containers()) {
            Await.until(
                    "frozen " + proposed,
                    () -> String.valueOf(loads.report(container).get("frozen")).contains(proposed.toString()),
                    () -> loads.report(container).toString());
            System.out.println("equilibrium: " + loads.report(container));
        }
    }
}
