package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceRegistration;

/** Tests that a container uses the highest version of a bundle that works, and names the others. */
@Tag("full")
class HighestVersionTest extends ContainerFixture {

    @Test
    void broken_modules_are_named_and_working_ones_take_over() throws Exception {
        EmbeddedContainer a = embed(singleHome());
        a.awaitMembers(1);
        a.shell("consort:db create stock");
        a.awaitOutput("consort:db put stock lamps kept", "REVISION");

        assertRejected(a, "consort-memory", Jars.broken("consort-memory", "MemoryModel", folder));
        assertRejected(
                a,
                "consort-ring",
                Jars.withWireVersion("consort-ring", "org/consort/ring/RingFactory.class", "2.0", folder));
        assertRejected(a, "consort-tcp", Jars.broken("consort-tcp", "TcpListener", folder));
        assertRejected(a, "consort-tcp", Jars.broken("consort-tcp", "TcpChannel", folder));
        // A single node never loads this class.
        assertRejected(a, "consort-tcp", Jars.without("consort-tcp", "org.consort.tcp.TcpOutboundLink", folder));
        assertRejected(a, "consort-ring", Jars.without("consort-ring", "org.consort.ring.Probe", folder));

        for (String name : new String[] {"consort-memory", "consort-tcp"}) {
            a.add(version(Jars.of(name), "0.1.2"));
            awaitListed(a, name, "0.1.2");
        }
        a.awaitOutput("consort:db get stock lamps", "kept");
    }

    private static void assertRejected(EmbeddedContainer a, String name, Path jar) throws Exception {
        Bundle broken = a.add(jar);
        Await.until("the rejection", () -> a.problems().contains(" of bundle " + name + " 0.1.1 is not used"), a::log);
        awaitListed(a, name, "0.1.0");
        a.awaitOutput("consort:db put stock shelves one", "REVISION");
        assertTrue(a.problems().contains("The node uses bundle " + name + " 0.1.0"), a.problems());
        broken.uninstall();
        Await.until("no problem", () -> a.problems().equals("[]"), a::log);
    }

    private static void awaitListed(EmbeddedContainer a, String name, String version) throws Exception {
        Pattern row = Pattern.compile(name + " +" + version);
        Await.until(
                row.pattern(), () -> row.matcher(a.shell("consort:stack list")).find(), a::log);
    }

    @Test
    void one_version_of_an_extension_and_of_the_services_bundle_runs() throws Exception {
        EmbeddedContainer a = embed(singleHome(), Jars.serviceProvider(folder));
        Path greeter = Jars.greeter(folder);
        for (String version : new String[] {"1.0.0", "2.0.0", "1.5.0"}) {
            a.add(version(greeter, version));
        }
        a.awaitOutput("consort:greeter show", "version 2.0.0");
        assertFalse(a.problems().contains("greeter"));
        Bundle invalid = a.add(version(greeter, "3.0.0"));
        assertTrue(a.problems().contains("of bundle test-greeter 3.0.0 is not used"), a.problems());
        a.awaitOutput("consort:greeter show", "version 2.0.0");
        invalid.uninstall();

        Bundle old = a.bundle("consort-services");
        Await.until("the proxy", () -> hasProxy(old), a::log);
        Bundle next = a.add(version(Jars.of("consort-services"), "0.1.1"));
        Await.until("the proxy of the new version", () -> hasProxy(next), a::log);
        assertFalse(hasProxy(old));
        next.uninstall();
        Await.until(
                "the proxy of the old version",
                () -> hasProxy(old) && a.problems().equals("[]"),
                a::log);

        ServiceRegistration<Runnable> wrong = a.register(
                Runnable.class,
                () -> {},
                Map.of("service.exported.interfaces", "*", "service.exported.configs", "consort.active"));
        assertTrue(a.problems().contains("consort.group is missing"), a.problems());
        wrong.unregister();
        assertEquals("[]", a.problems());
    }

    private static boolean hasProxy(Bundle bundle) {
        return Stream.ofNullable(bundle.getRegisteredServices())
                .flatMap(Stream::of)
                .anyMatch(service -> "notes".equals(service.getProperty("consort.service")));
    }

    private Path version(Path jar, String version) throws Exception {
        return Jars.with(jar, folder.resolve(version + "-" + jar.getFileName()), Map.of("Bundle-Version", version));
    }
}
