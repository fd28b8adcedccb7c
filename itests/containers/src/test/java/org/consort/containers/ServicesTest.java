package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the distribution's bundles in this JVM and checks which OSGi services they register. Bundle states are not
 * enough, because a bundle can be active and still do nothing.
 */
@Tag("full")
class ServicesTest extends ContainerFixture {

    private static final String NODE = "org.consort.node";

    @Test
    void container_registers_its_group_transport_protocol_and_models_as_osgi_services() throws Exception {
        EmbeddedContainer container = embed(TestHome.make(folder, "a").get(0));

        container.awaitService("org.consort.Group", "(consort.group=test)");
        container.awaitService("org.consort.spi.transport.Transport", "(consort.transport=tcp)");
        container.awaitService("org.consort.spi.protocol.ProtocolFactory", "(consort.protocol=ring)");
        container.awaitService("org.consort.spi.model.ModelFactory", "(consort.abstraction=control)");
        container.awaitService("org.consort.control.Control", "(consort.group=test)");
        container.awaitState("ACTIVE");
    }

    @Test
    void node_configuration_edit_restarts_a_joining_node_but_is_only_reported_once_it_is_a_member() throws Exception {
        List<TestHome> homes = TestHome.make(folder, "b", "a");
        // This node is not the first seed, so it has no group state until the other node starts.
        TestHome home = homes.get(1);
        home.configure(NODE, "nmae = a");
        EmbeddedContainer first = embed(home);
        first.awaitService(
                "org.consort.internal.osgi.ProblemSource", "(component.name=org.consort.shell.FrameworkProblems)");
        awaitProblem(first, "nmae");
        assertFalse(first.problems().contains("Accepted"), first.problems());
        for (String name : List.of("corrected", "a")) {
            home.configure(NODE, "name = " + name);
            first.awaitService("org.consort.Node", "(name=" + name + ")");
            first.awaitState("JOINING");
        }
        EmbeddedContainer second = embed(homes.get(0));

        first.awaitMembers(2);
        second.awaitMembers(2);
        Object member = first.ask("self");

        home.configure(NODE, "name = renamed");
        awaitProblem(first, "continues with its previous settings");
        home.configure(NODE, "name = a");
        Await.until("no problems", () -> first.problems().equals("[]"), first::log);
        home.configure(NODE, "mistyped = a");
        awaitProblem(first, "mistyped");
        Files.delete(home.folder().resolve("etc/" + NODE + ".cfg"));
        awaitProblem(first, "configuration is missing");
        home.configure(NODE, "name = renamed");
        awaitProblem(first, "continues with its previous settings");
        assertEquals(member, first.ask("self"));

        first.bundle("consort-node").update();
        first.awaitService("org.consort.Node", "(name=renamed)");
        first.awaitMembers(2);
    }

    private static void awaitProblem(EmbeddedContainer container, String text) throws Exception {
        Await.until(text, () -> container.problems().contains(text), container::log);
    }

    @Test
    void group_closes_when_its_file_is_deleted_and_reopens_when_the_file_is_restored() throws Exception {
        TestHome home = TestHome.make(folder, "a").get(0);
        EmbeddedContainer container = embed(home);
        container.awaitState("ACTIVE");
        Path file = home.folder().resolve("etc/org.consort.group-test.cfg");
        String text = Files.readString(file);

        Files.delete(file);
        container.awaitNoService("org.consort.Group");
        home.configure("org.consort.group-test", text);
        container.awaitState("ACTIVE");

        assertEquals(text.strip(), Files.readString(file).strip(), "the container wrote to its configuration");
    }

    @Test
    void proxy_and_model_services_are_available_after_the_api_bundle_restarts() throws Exception {
        EmbeddedContainer container = embed(singleHome(), Jars.serviceProvider(folder));
        container.awaitService(Jars.LOAD + ".CashRegister", "(service.imported=true)");

        container.bundle("consort-api").stop();
        container.bundle("consort-api").start();

        container.awaitService(Jars.LOAD + ".CashRegister", "(service.imported=true)");
        container.awaitService("org.consort.control.Control", "(consort.group=test)");
    }

    @Test
    void commands_are_registered_under_the_scope_consort() throws Exception {
        EmbeddedContainer container = embed(TestHome.make(folder, "a").get(0));

        Map<String, Object> properties =
                container.awaitService("org.apache.felix.service.command.Function", "(osgi.command.function=voters)");

        assertEquals("consort", properties.get("osgi.command.scope"));
    }
}
