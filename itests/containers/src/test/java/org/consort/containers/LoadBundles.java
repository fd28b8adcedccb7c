package org.consort.containers;

import java.util.List;
import java.util.Map;
import org.consort.processes.Await;

/**
 * A user's bundles, one in each container, that use a model all the time and count what they did.
 *
 * @param containers of one group
 * @param name of the bundles' services
 * @param done the key under which they report what was done and confirmed
 */
record LoadBundles(List<EmbeddedContainer> containers, String name, String done) {

    private static final int MORE = 20;

    Map<String, String> report(EmbeddedContainer of) {
        return ask(of, "report");
    }

    Map<String, String> ask(EmbeddedContainer container, String command) {
        return container.askBundle(name, command);
    }

    long number(EmbeddedContainer container, String what) {
        return Long.parseLong(report(container).getOrDefault(what, "0"));
    }

    /** Waits until each has done more. */
    void awaitMore() throws Exception {
        for (EmbeddedContainer container : containers) {
            long before = number(container, done);
            Await.until(
                    "more that is " + done + " by " + name,
                    () -> number(container, done) > before + MORE,
                    () -> report(container) + container.log());
        }
    }

    /** Stops the load of all of them. */
    void stop() {
        containers.forEach(container -> ask(container, "stop"));
    }
}
