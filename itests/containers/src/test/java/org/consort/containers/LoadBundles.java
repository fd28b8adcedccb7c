package org.consort.containers;

import java.util.List;
import java.util.Map;
import org.consort.processes.Await;

/**
 * Application bundles, one in each container, that use a model continuously and count their operations.
 *
 * @param containers the containers of one group
 * @param name the name under which the bundles register their services
 * @param done the report key for the number of acknowledged operations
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

    /** Waits until each bundle has completed more than 20 further operations. */
    void awaitMore() throws Exception {
        for (EmbeddedContainer container : containers) {
            long before = number(container, done);
            Await.until(
                    "more that is " + done + " by " + name,
                    () -> number(container, done) > before + MORE,
                    () -> report(container) + container.log());
        }
    }

    /** Stops the load in all containers. */
    void stop() {
        containers.forEach(container -> ask(container, "stop"));
    }
}
