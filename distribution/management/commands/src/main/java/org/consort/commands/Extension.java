package org.consort.commands;

import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.consort.Group;

/**
 * Adds commands, HTTP routes, lists, a health check and metrics to a node. Any bundle may register it as a service. To
 * use commands that have steps of their own, such as {@link Command#sentBy}, the command line also needs the jar on its
 * class path, with this interface in {@code META-INF/services}.
 *
 * <p>A node accepts all of an extension or nothing. It refuses one that is invalid, or that clashes with the core or
 * with the extension of a bundle that was installed earlier; the log and {@code consort status} then give the reason.
 *
 * <p>The node reads the name, the commands, the routes, the lists, the gauges and the script once, when the service
 * appears. All methods and handlers may be called by several threads at once. See {@code docs/guide/extending.md}.
 */
public interface Extension {

    /** A unique name of lower-case letters, digits and dashes. */
    String name();

    /** Commands for the shell and the command line. Each sends a request to a route of this extension or the core. */
    default List<Command> commands() {
        return List.of();
    }

    /** Routes for HTTP and for commands. Their paths begin with {@code /v1/}. */
    default List<Route> routes() {
        return List.of();
    }

    /** Lists for the console. Each also gets the command {@code inventory NAME}. */
    default List<InventoryList> lists() {
        return List.of();
    }

    /** Metrics for {@code /metrics}. */
    default List<Gauge> gauges() {
        return List.of();
    }

    /**
     * Returns why this node is not ready in an active group. A fault makes {@code consort status} and the readiness
     * probe fail, and so does an exception. Must not block.
     */
    default Optional<Fault> check(Group group) {
        return Optional.empty();
    }

    /**
     * A JavaScript module that the console loads from {@code /console/extension-NAME.js}. The console calls its default
     * export with the element {@code main} of the page and the name of the group.
     */
    default Optional<URL> consoleScript() {
        return Optional.empty();
    }

    /**
     * Why a node is not ready.
     *
     * @param summary for probes. They need no credentials, so it must not reveal members, addresses or data
     * @param detail for {@code consort status}
     */
    record Fault(String summary, String detail) {}

    /**
     * A Prometheus gauge, with the label {@code group} and one more label.
     *
     * @param values returns the values in a group, by the value of the label. Must not block
     */
    record Gauge(String name, String help, String label, Function<Group, Map<String, Double>> values) {}
}
