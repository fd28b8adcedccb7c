package org.consort.commands;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.internal.NameSuggestions;
import org.consort.spi.access.Role;

/** The routing table of a node. {@code docs/openapi.yaml} describes the routes of the distribution. Immutable. */
public final class Routes {

    /**
     * The route that matches a request.
     *
     * @param route the matching route
     * @param variables the values of the path variables, by name
     */
    public record Found(Route route, Map<String, String> variables) {}

    /**
     * The path at which an extension can list the work that a planned stop would lose, as sentences in the field
     * {@code losses}. The commands that stop a container refuse to do so while that list is not empty. Otherwise the
     * stop follows, so the extension must not begin such work.
     */
    public static final String STOP_LOSSES = "/v1/stop-losses";

    /** The routes that exist without any extension. */
    static final Routes CORE = new Routes(GroupHandlers.routes())
            .with(InventoryHandlers.routes())
            .with(ControlHandlers.routes())
            .with(Stream.of(
                            MemoryHandlers.routes(),
                            DatabaseHandlers.routes(),
                            LockHandlers.routes(),
                            ServiceHandlers.routes(),
                            AgreementHandlers.routes())
                    .flatMap(List::stream)
                    .map(route -> route.role(Role.WRITE))
                    .toList())
            .with(List.of(Extensions.route()));

    private final List<Route> all;

    private Routes(List<Route> all) {
        this.all = all;
    }

    Routes with(List<Route> more) {
        return new Routes(Stream.concat(all.stream(), more.stream()).toList());
    }

    /** Returns all routes. */
    public List<Route> all() {
        return all;
    }

    /**
     * Finds the route of a request.
     *
     * @throws Problem if no route matches. The message suggests the closest path, or lists the methods that the path
     *     supports
     */
    public Found find(String method, String path) {
        String[] parts = path.split("/", -1);
        List<String> methods = new ArrayList<>();
        for (Route route : all) {
            Map<String, String> variables = route.match(parts).orElse(null);
            if (variables == null) {
                continue;
            }
            if (route.method().equals(method)
                    || method.equals("HEAD") && route.method().equals("GET")) {
                return new Found(route, variables);
            }
            methods.add(route.method());
        }
        if (methods.isEmpty()) {
            String nearest = NameSuggestions.to(
                            path, all.stream().map(Route::path).toList())
                    .get(0);
            throw new Problem(
                            Problem.NOT_FOUND, "no-such-path", "no resource at " + path + "; closest match: " + nearest)
                    .with("nearest", nearest);
        }
        String allowed = String.join(", ", methods);
        throw new Problem(
                        Problem.METHOD_NOT_ALLOWED, "no-such-method", path + " supports " + allowed + ", not " + method)
                .header("Allow", allowed);
    }
}
