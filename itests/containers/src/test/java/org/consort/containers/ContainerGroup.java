package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.processes.Await;
import org.osgi.framework.BundleException;

/**
 * The containers of one group, all in this JVM. Each container has a bundle that generates load and counts the results.
 */
final class ContainerGroup implements AutoCloseable {

    private final List<EmbeddedContainer> containers = new ArrayList<>();
    private final List<TestHome> homes;

    /** Prepares each home before its container starts. */
    interface HomeSetup {
        void apply(TestHome home) throws Exception;
    }

    ContainerGroup(Path folder, String... names) throws Exception {
        this(folder, home -> {}, names);
    }

    ContainerGroup(Path folder, HomeSetup setup, String... names) throws Exception {
        Path load = Jars.messageLoad(folder);
        homes = TestHome.make(folder, names);
        for (TestHome home : homes) {
            setup.apply(home);
            EmbeddedContainer container = new EmbeddedContainer(home);
            containers.add(container);
            container.add(load);
        }
        for (EmbeddedContainer container : containers) {
            container.awaitMembers(names.length);
            awaitProgress(container);
        }
    }

    List<EmbeddedContainer> containers() {
        return containers;
    }

    EmbeddedContainer get(int number) {
        return containers.get(number);
    }

    TestHome home(int number) {
        return homes.get(number);
    }

    int size() {
        return containers.size();
    }

    /** Updates the named bundle from a jar, in the container with the given number. */
    void update(int number, String name, Path from) throws IOException, BundleException {
        get(number).update(name, from);
    }

    void awaitProgress(int number) throws Exception {
        awaitProgress(get(number));
    }

    /** Waits until more than 20 further lines that the container submitted have been acknowledged. */
    private static void awaitProgress(EmbeddedContainer container) throws Exception {
        long before = number(container, "acknowledged");
        Await.until(
                "more lines",
                () -> number(container, "acknowledged") > before + 20,
                () -> ask(container, "report") + container.log());
    }

    Map<String, String> ask(int number, String command) {
        return ask(get(number), command);
    }

    /**
     * Makes a member propose a stack, given as {@code PROTOCOL TRANSPORT}. Retries while an earlier change is still in
     * progress at any member.
     */
    void change(int number, String stack) throws Exception {
        AtomicReference<String> outcome = new AtomicReference<>("");
        Await.until(
                "an outcome",
                () -> {
                    outcome.set(ask(number, "stack " + stack).get("outcome"));
                    return !outcome.get().endsWith("is in progress; try again]");
                },
                outcome::get);
        assertTrue(outcome.get().startsWith("Done"), outcome.get());
        System.out.println("to " + stack + ": " + ask(number, "report"));
    }

    /**
     * Stops the load and waits until all members have the same lines. Checks that no acknowledged line is lost and that
     * no line is duplicated.
     */
    void awaitEqual() throws Exception {
        for (EmbeddedContainer container : containers) {
            ask(container, "stop");
        }
        for (EmbeddedContainer container : containers) {
            Await.until("all outcomes", () -> number(container, "open") == 0, () -> ask(container, "report") + "");
        }
        EmbeddedContainer first = containers.get(0);
        for (EmbeddedContainer container : containers) {
            Await.until(
                    "the same lines",
                    () -> ask(container, "report")
                            .get("digest")
                            .equals(ask(first, "report").get("digest")),
                    () -> ask(first, "report") + " but " + ask(container, "report"));
            Map<String, String> report = ask(container, "report");
            System.out.println("group: " + report);
            assertEquals("0", report.get("doubled"), report.toString());
            assertEquals("0", report.get("lost"), report.toString());
        }
        assertNotEquals("0", ask(first, "report").get("lines"));
    }

    /** Asserts that every submission was either acknowledged or rejected with BUSY. */
    void assertOnlyBusy() {
        for (EmbeddedContainer container : containers) {
            Map<String, String> report = ask(container, "report");
            assertEquals("0", report.get("unknown"), report.toString());
            String refusals = report.get("rejected");
            assertTrue(refusals.equals("{}") || refusals.matches("\\{busy=\\d+}"), refusals);
        }
    }

    private static long number(EmbeddedContainer container, String what) {
        return Long.parseLong(ask(container, "report").get(what));
    }

    private static Map<String, String> ask(EmbeddedContainer container, String command) {
        return container.askBundle("load", command);
    }

    @Override
    public void close() throws Exception {
        for (EmbeddedContainer container : containers) {
            container.close();
        }
    }
}
