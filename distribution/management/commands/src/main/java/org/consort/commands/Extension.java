package org.consort.commands;

import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.consort.Group;

/**
 * Adds commands, HTTP routes, lists, a health check and metrics to a node. Any bundle may register it as a service. To
 * use commands that have custom steps, such as {@link Command#sentBy}, the command line also needs the jar on its class
 * path, with this interface in {@code META-INF/services}.
 *
 * <p>A node accepts an extension either completely or not at all. It refuses an extension that is invalid, or that
 * conflicts with the core or with the extension of a bundle that was installed earlier; the log and {@code consort
 * status} then give the reason.
 *
 * <p>The node reads the name, the commands, the routes, the lists, the gauges and the script once, when the service
 * appears. All methods and handlers may be called by several threads at once. See {@code docs/guide/extending.md}.
 */
public interface Extension {

    /** Returns a unique name that consists of lower-case letters, digits and dashes. */
    String name();

    /**
     * Returns commands for the shell and the command line. Each command sends a request to a route of this extension or
     * of the core.
     */
    default List<Command> commands() {
        return List.of();
    }

    /** Returns routes for HTTP clients and for commands. Their paths must begin with {@code /v1/}. */
    default List<Route> routes() {
        return List.of();
    }

    /** Returns lists for the console. Each list also gets the command {@code inventory NAME}. */
    default List<InventoryList> lists() {
        return List.of();
    }

    /** Returns metrics for {@code /metrics}. */
    default List<Gauge> gauges() {
        return List.of();
    }

    /**
     * Checks this node's readiness in an active group, and returns a fault if the node is not ready. A fault or an
     * exception makes {@code consort status} and the readiness probe fail. Must not block.
     */
    default Optional<Fault> check(Group group) {
        return Optional.empty();
    }

    /**
     * Returns a JavaScript module that the console loads from {@code /console/extension-NAME.js}. The console calls its
     * default export with the element {@code main} of the page and the name of the group.
     */
    default Optional<URL> consoleScript() {
        return Optional.empty();
    }

    /**
     * The reason why a node is not ready.
     *
     * @param summary the text for probes. Probes need no credentials, so the text must not reveal members, addresses or
     *     data
     * @param detail the text for {@code consort status}
     */
    record Fault(String summary, String detail) {}

    /**
     * A Prometheus gauge, with the label {@code group} and one more label.
     *
     * @param values returns the gauge's values for a group, keyed by label value. Must not block
     */
    record Gauge(String name, String help, String label, Function<Group, Map<String, Double>> values) {}
}
