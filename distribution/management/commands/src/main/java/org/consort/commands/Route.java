package org.consort.commands;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consort.spi.access.Role;

/**
 * An operation of a node, with its access rule. The node checks the client's token and role before it calls the
 * handler. On a loopback address without credentials, clients without a token are admitted too, unless the handler
 * calls {@link ApiRequest#requireToken}.
 *
 * @param method of HTTP
 * @param path with variables in braces: {@code /v1/groups/{group}/view}
 * @param query names of its query parameters
 * @param fields names that the JSON object in the body may have; without any, the body is not parsed as JSON
 * @param role that a client with a token needs
 * @param load on this node
 * @param isLocalOnly whether HTTP refuses it
 * @param handler that answers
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

    /** For how long a request needs a thread. */
    public enum Load {
        /** The handler returns what this node knows, at once. */
        LOCAL,
        /** The handler waits for the group. */
        GROUP,
        /**
         * The same, but operators need it most when other requests wait for a group that does not answer. There is
         * always room for some.
         */
        OPERATOR,
        /**
         * The handler reads or writes a large body itself, after it has checked the client, and limits the number of
         * its requests.
         */
        UPLOAD
    }

    /** Answers requests, on a thread of the server. */
    public interface Handler {
        /** Answers, or throws a {@link Problem}. */
        ApiResponse response(ApiRequest request) throws InterruptedException;
    }

    /** A route that changes nothing, for all roles. */
    static Route get(String path, Handler handler) {
        return of("GET", path, handler).role(Role.READ);
    }

    /** A route for operators. {@link #role(Role)} opens it to others. */
    public static Route of(String method, String path, Handler handler) {
        return new Route(method, path, List.of(), List.of(), Role.OPERATE, Load.GROUP, false, handler);
    }

    /** Returns this route with these query parameters. */
    public Route query(String... names) {
        return new Route(method, path, List.of(names), fields, role, load, isLocalOnly, handler);
    }

    /** Returns this route with these fields in its body. */
    public Route fields(String... names) {
        return new Route(method, path, query, List.of(names), role, load, isLocalOnly, handler);
    }

    /** Returns this route for this role. A token with the role {@code read} can use only {@code GET}. */
    public Route role(Role other) {
        return new Route(method, path, query, fields, other, load, isLocalOnly, handler);
    }

    /** Returns this route with this load. */
    public Route load(Load other) {
        return new Route(method, path, query, fields, role, other, isLocalOnly, handler);
    }

    /** Returns this route for only the shell and the admin socket. It is then not part of {@code docs/openapi.yaml}. */
    public Route localOnly() {
        return new Route(method, path, query, fields, role, load, true, handler);
    }

    /** Whether a request could match both routes. */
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

    /** The values of the variables in a path; empty if the path does not match. */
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
