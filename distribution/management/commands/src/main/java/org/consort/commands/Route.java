package org.consort.commands;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consort.spi.access.Role;

/**
 * An operation of a node, with its access rule. The node checks the client's token and role before it calls the
 * handler. If the server listens on a loopback address and has no credentials, the node's own user is admitted without
 * a token too, unless the handler calls {@link ApiRequest#requireToken}.
 *
 * @param method the HTTP method
 * @param path the path, with variables in braces: {@code /v1/groups/{group}/view}
 * @param query the names of the allowed query parameters
 * @param fields the names of the fields that the JSON object in the body may have. If empty, the body is not parsed as
 *     JSON
 * @param role the role that a client with a token needs
 * @param load how long a request occupies a thread of this node
 * @param isLocalOnly true if the route is refused over HTTP
 * @param handler the handler that produces the response
 */
public record Route(
        String method,
        String path,
        List<String> query,
        List<String> fields,
        Role role,
        Load load,
        boolean isLocalOnly,
        Handler handler) {

    /** Classifies routes by how long their requests occupy a server thread. */
    public enum Load {
        /** The handler answers immediately from this node's local state. */
        LOCAL,
        /** The handler blocks while it waits for a reply from the group. */
        GROUP,
        /**
         * The handler waits for the group, but operators need the route most when other requests are stuck on an
         * unresponsive group. Capacity is therefore always reserved for some of these requests.
         */
        OPERATOR,
        /**
         * The handler streams a large body itself, after it has checked the client. The handler also limits the number
         * of its concurrent requests.
         */
        UPLOAD
    }

    /** Answers requests, on a thread of the server. */
    public interface Handler {
        /** Returns the response, or throws a {@link Problem}. */
        ApiResponse response(ApiRequest request) throws InterruptedException;
    }

    /** Creates a read-only route that all roles may use. */
    static Route get(String path, Handler handler) {
        return of("GET", path, handler).role(Role.READ);
    }

    /** Creates a route that only operators may use. Call {@link #role(Role)} to allow other roles. */
    public static Route of(String method, String path, Handler handler) {
        return new Route(method, path, List.of(), List.of(), Role.OPERATE, Load.GROUP, false, handler);
    }

    /** Returns a copy of this route that accepts the given query parameters. */
    public Route query(String... names) {
        return new Route(method, path, List.of(names), fields, role, load, isLocalOnly, handler);
    }

    /** Returns a copy of this route that accepts the given fields in the request body. */
    public Route fields(String... names) {
        return new Route(method, path, query, List.of(names), role, load, isLocalOnly, handler);
    }

    /**
     * Returns a copy of this route that requires the given role. A token with the role {@code read} can use only
     * {@code GET}.
     */
    public Route role(Role other) {
        return new Route(method, path, query, fields, other, load, isLocalOnly, handler);
    }

    /** Returns a copy of this route with the given load. */
    public Route load(Load other) {
        return new Route(method, path, query, fields, role, other, isLocalOnly, handler);
    }

    /**
     * Returns a copy of this route that only the shell and the admin socket can use. Such a route is not part of
     * {@code docs/openapi.yaml}.
     */
    public Route localOnly() {
        return new Route(method, path, query, fields, role, load, true, handler);
    }

    /** Returns true if one request could match both routes. */
    boolean overlaps(Route other) {
        String[] own = path.split("/");
        String[] parts = other.path.split("/");
        return method.equals(other.method)
                && own.length == parts.length
                && IntStream.range(0, own.length)
                        .allMatch(i -> own[i].equals(parts[i]) || own[i].startsWith("{") || parts[i].startsWith("{"));
    }

    @Override
    public String toString() {
        return method + " " + path;
    }

    /** Returns the values of the path variables, or empty if the path does not match this route. */
    Optional<Map<String, String>> match(String[] parts) {
        String[] own = path.split("/");
        if (own.length != parts.length) {
            return Optional.empty();
        }
        Map<String, String> variables = new LinkedHashMap<>();
        for (int i = 0; i < own.length; i++) {
            if (own[i].startsWith("{") && !parts[i].isEmpty()) {
                variables.put(own[i].substring(1, own[i].length() - 1), parts[i]);
            } else if (!own[i].equals(parts[i])) {
                return Optional.empty();
            }
        }
        return Optional.of(variables);
    }
}
