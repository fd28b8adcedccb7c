package org.consort.standby;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.commands.CommandException;
import org.consort.commands.Endpoint;
import org.consort.commands.Json;
import org.consort.commands.Problem;

/**
 * Accesses the table of the standby services through the HTTP API of one node. After an {@link IOException}, the
 * outcome of a request is unknown, and the request can be retried. A {@link CommandException} means that an operator
 * must fix the problem.
 */
final class StandbyTable {

    /**
     * The table's name. Only operators can write to a table with the prefix {@code objects.}, and such a table accepts
     * writes even if the database is full.
     */
    private static final String NAME = "objects.standby";

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final Endpoint node;
    private final String group;
    private boolean mustCheckDurability;

    /**
     * A row whose value is a JSON object. A missing row has revision 0, and a missing field reads as an empty string.
     */
    record Row(long revision, Map<String, Object> fields) {

        String get(String field) {
            return Objects.toString(fields.get(field), "");
        }
    }

    /** Connects to the group of this name, or to the node's only group. */
    StandbyTable(Endpoint node, Optional<String> name) throws IOException {
        this.node = node;
        List<String> names = objects(send("GET", "", Map.of()), "groups").stream()
                .map(each -> String.valueOf(each.get("name")))
                .toList();
        this.group = name.or(() -> names.size() == 1 ? Optional.of(names.get(0)) : Optional.empty())
                .filter(names::contains)
                .orElseThrow(() -> new IOException(
                        names.isEmpty()
                                ? "the node is not in any group: run 'consort status' to see why"
                                : "specify one of the node's groups with --group: " + String.join(", ", names)));
    }

    String nodeName() throws IOException {
        return String.valueOf(send("GET", "/" + group, Map.of()).get("self"));
    }

    /**
     * Makes {@link #timeline} refuse a group in memory, which forgets the holder when all its members crash. The check
     * runs once, as soon as the node has joined, because only then does it know the group's stack.
     */
    void requireDurability() {
        mustCheckDurability = true;
    }

    /**
     * Returns the group's timeline, which changes whenever acknowledged writes may have been lost. Returns empty until
     * the node has joined other members or another member has joined it, because a node that has lost its seeds or its
     * disk may have bootstrapped a second group.
     */
    Optional<String> timeline() throws IOException {
        Map<String, Object> facts = send("GET", "/" + group, Map.of());
        if (!(facts.get("view") instanceof Map<?, ?> view)) {
            return Optional.empty();
        } else if (!String.valueOf(view.get("policy")).matches("(?i)majority|static")) {
            throw new CommandException(
                    CommandException.FAILED,
                    "group '" + group + "' has the policy 'last-survivor', so both sides of a partition would run the"
                            + " daemon: use a group with the policy 'majority' or 'static'");
        } else if (mustCheckDurability && !isDurable(facts)) {
            throw new CommandException(
                    CommandException.FAILED,
                    "group '" + group + "' is in memory, so --fence would not know whom to fence after a crash of all"
                            + " nodes: run 'consort stack set quorum storage=durable'");
        }
        mustCheckDurability = false;
        boolean isBootstrapView = view.get("number") instanceof Number number && number.longValue() == 1;
        return isBootstrapView ? Optional.empty() : Optional.of(String.valueOf(view.get("timeline")));
    }

    /** The voters of any durable protocol have disks, but a node that has just joined may not know the voters yet. */
    private boolean isDurable(Map<String, Object> facts) throws IOException {
        boolean hasDurableStorage = facts.get("stack") instanceof Map<?, ?> stack
                && stack.get("settings") instanceof Map<?, ?> settings
                && "durable".equalsIgnoreCase(String.valueOf(settings.get("storage")));
        return hasDurableStorage
                || objects(send("GET", "/" + group + "/voters", Map.of()), "nodes").stream()
                        .anyMatch(voter -> voter.containsKey("disk"));
    }

    /** Executes a transaction, and returns the rows that it reads. Returns empty if a condition does not hold. */
    Optional<List<Row>> commit(List<Map<String, Object>> steps) throws IOException {
        Map<String, Object> response = send("POST", "/" + group + "/transactions", Map.of("steps", steps));
        if ("NO_SUCH_TABLE".equals(response.get("reason"))) {
            send("PUT", "/" + group + "/tables/" + NAME, Map.of("quotaBytes", 1L << 20));
            return commit(steps);
        } else if (!response.containsKey("rows")) {
            return Optional.empty();
        }
        List<Row> rows = new ArrayList<>();
        for (Map<?, ?> row : objects(response, "rows")) {
            rows.add(
                    row.get("revision") instanceof Number revision
                            ? new Row(revision.longValue(), Json.parse(String.valueOf(row.get("text"))))
                            : new Row(0, Map.of()));
        }
        return Optional.of(rows);
    }

    /** Returns a step of a transaction, in the format that {@code docs/reference/http.md} describes. */
    static Map<String, Object> step(String verb, String key, Map<String, ?> arguments) {
        Map<String, Object> step = new HashMap<>(arguments);
        step.putAll(Map.of("do", verb, "table", NAME, "key", key));
        return step;
    }

    /** Encodes fields as the value of a row. Equal fields always give the same text. */
    static String text(Map<String, ?> fields) {
        return new String(Json.write(new TreeMap<>(fields)), StandardCharsets.UTF_8);
    }

    private Map<String, Object> send(String method, String path, Map<String, ?> body) throws IOException {
        StringBuilder text = new StringBuilder();
        int status = node.send(
                new Endpoint.Request(
                        method,
                        "/v1/groups" + path,
                        body.isEmpty() ? Optional.empty() : Optional.of(Json.write(body)),
                        Optional.of(TIMEOUT)),
                text::append);
        if (status == Problem.UNAUTHORIZED || status == Problem.FORBIDDEN) {
            throw new CommandException(
                    CommandException.FAILED,
                    "the node refuses access: run this command as the owner of its home or as root, or use --at and"
                            + " --token with a token of the role 'operate'");
        }
        try {
            Map<String, Object> response = Json.parse(text.toString());
            if (status != Endpoint.OK
                    && !String.valueOf(response.get("reason")).matches("CONFLICT|NO_SUCH_TABLE|TABLE_EXISTS")) {
                throw new IOException(String.valueOf(response.get("detail")));
            }
            return response;
        } catch (IllegalArgumentException e) {
            throw new IOException("the response of " + node + " (status " + status + ") is not complete JSON", e);
        }
    }

    private static List<Map<?, ?>> objects(Map<String, Object> response, String field) {
        return ((List<?>) response.getOrDefault(field, List.of()))
                .stream().<Map<?, ?>>map(each -> (Map<?, ?>) each).toList();
    }
}
