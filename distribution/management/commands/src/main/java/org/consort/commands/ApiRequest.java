package org.consort.commands;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.consort.Force;
import org.consort.Group;
import org.consort.ProtocolStack;
import org.consort.Provisional;
import org.consort.SecurityLevel;
import org.consort.StackChangeResult;
import org.consort.VersionLevel;
import org.consort.VoterId;
import org.consort.spi.MemoryShare;
import org.consort.spi.access.Role;
import org.jspecify.annotations.Nullable;

/**
 * A request, as the handlers of routes see it. Its body has been received completely, unless the route is an upload.
 * Used by one thread at a time.
 */
public final class ApiRequest {

    private final Caller caller;
    private final Route route;
    private final Map<String, String> variables;
    private final byte[] body;
    private final NodeServices node;
    private final long deadlineNanos;
    private final Query query;

    /**
     * The group, cached at its first lookup. The node may leave the group during the request, and a second lookup would
     * then wrongly report that nothing was executed.
     */
    private @Nullable Group group;

    private @Nullable JsonFields fields;

    /** Checks the request. Throws a {@link Problem} if the caller may not use the route. */
    public ApiRequest(Caller caller, Routes.Found found, @Nullable String query, byte[] body, NodeServices node) {
        this.caller = caller;
        this.route = found.route();
        this.variables = found.variables();
        this.body = body;
        this.node = node;
        this.deadlineNanos = System.nanoTime() + caller.timeout().toNanos();
        this.query = new Query(query, route.query());
        requireRole(route.role());
        if (route.isLocalOnly()) {
            requireLocalCaller();
        }
    }

    /** The memory for the parsed JSON of all requests: see {@code docs/operations/memory-budget.md}. */
    @Provisional
    public static int parsedLimitBytes() {
        return (int) Math.min(Integer.MAX_VALUE, MemoryShare.HTTP_JSON.ofHeap());
    }

    /** The services of this node. */
    public NodeServices node() {
        return node;
    }

    /** Returns the client that sent the request. */
    public Caller caller() {
        return caller;
    }

    /**
     * The object that a command in this container has {@linkplain Endpoint.Request#withAttachment attached}, if any.
     */
    public <T> Optional<T> attachment(Class<T> type) {
        return caller instanceof LocalEndpoint.LocalCaller local
                ? local.request().attachment().filter(type::isInstance).map(type::cast)
                : Optional.empty();
    }

    /** Returns the group that is named in the request's path. */
    public Group group() {
        if (group == null) {
            group = node.group(variable("group"));
        }
        return group;
    }

    /** Returns the value of a path variable, which the route's path declares in braces. */
    public String variable(String name) {
        String value = variables.get(name);
        if (value == null) {
            throw new IllegalStateException("route " + route.path() + " has no {" + name + "}");
        }
        return hasLocalCaller() ? new String(Query.decode(value), StandardCharsets.UTF_8) : value;
    }

    /** The query parameters. */
    public Query query() {
        return query;
    }

    /**
     * Refuses the request unless it has a valid token with the operator role. This applies on the loopback interface
     * too, because the operation needs more rights than every local user has.
     */
    public void requireToken(String why) {
        if (caller.isAuthenticated()) {
            requireRole(Role.OPERATE);
        } else {
            throw Refusals.unauthenticated(
                    why
                            + ", so this request requires one of the container's tokens, by default in data/http-tokens in its home: ");
        }
    }

    /**
     * Refuses a client whose token lacks the role. Clients on the loopback interface without a token pass this check
     * and have nearly all rights; see {@link #requireToken} for the exceptions.
     */
    void requireRole(Role role) {
        if (caller.isAuthenticated() && !caller.hasRole(role)) {
            throw Refusals.missingRole(role);
        }
    }

    /** Changes the group's stack, after checking that the client is authorized. */
    CompletableFuture<StackChangeResult> changeStack(ProtocolStack stack) {
        requireRole(Role.OPERATE);
        if (!stack.transport().isEmpty() && group().admin().security().minimum() != SecurityLevel.ENCRYPTED) {
            requireToken("the group is not encrypted, and changing the transport can remove the protection of TLS");
        }
        if (isDurable(group().stack()) && !isDurable(stack)) {
            requireToken("a stack in memory deletes the group's log");
        }
        return group().admin().changeStack(stack);
    }

    /** Forces the group onto a stack. Only a local caller is allowed to do this. */
    CompletableFuture<StackChangeResult> forceStack(ProtocolStack stack, Force force) {
        requireLocalCaller();
        return group().admin().changeStack(stack, force);
    }

    private boolean hasLocalCaller() {
        return caller instanceof LocalEndpoint.LocalCaller;
    }

    private void requireLocalCaller() {
        if (!hasLocalCaller()) {
            throw new Problem(
                    Problem.FORBIDDEN,
                    "local-only",
                    "this is not available over HTTP: run the command on the node's machine, as the owner of its home and without --at");
        }
    }

    /** The parameter {@code limit}: how many items a response may have. */
    public int limit() {
        long limit = query.number("limit").orElse(100L);
        int most = hasLocalCaller() ? Integer.MAX_VALUE : 1000;
        if (limit < 1 || limit > most) {
            throw Query.wrong("limit", "must be from 1 to " + most);
        }
        return (int) limit;
    }

    /** Changes the group's voters, after checking that the client is authorized. */
    CompletableFuture<List<VoterId>> changeVoters(List<String> remove, List<String> add) {
        requireToken("the voters decide on how many disks a write is stored");
        return group().admin().changeVoters(Set.copyOf(remove), Set.copyOf(add));
    }

    /** Raises the group's version levels, after checking that the client is authorized. */
    CompletableFuture<List<VersionLevel>> raiseVersionLevels() {
        requireToken("a version level can't be lowered again");
        return group().admin().raiseVersionLevels();
    }

    private static boolean isDurable(ProtocolStack stack) {
        return "durable"
                .equalsIgnoreCase(stack.settings().getOrDefault("storage", "").strip());
    }

    /** A model of the group. Throws a {@link Problem} if the group does not have it. */
    public <T> T model(Class<T> type) {
        try {
            return group().get(type);
        } catch (IllegalArgumentException e) {
            throw new Problem(Problem.NOT_FOUND, "no-such-model", String.valueOf(e.getMessage()));
        }
    }

    /** The body: a JSON object with the route's fields. A missing body counts as an empty object. */
    public JsonFields fields() {
        if (fields == null) {
            fields = new JsonFields("", body.length == 0 ? Map.of() : Json.readObject(admitJson(body)), route.fields());
        }
        return fields;
    }

    /**
     * Reserves the memory that a text takes when it is parsed as JSON, and returns the text.
     *
     * @throws Problem if there is no room, or never will be
     */
    @Provisional
    public byte[] admitJson(byte[] text) {
        long bytes = Json.heapBytes(text);
        if (bytes > parsedLimitBytes()) {
            throw new Problem(
                    Problem.TOO_LARGE,
                    "too-large",
                    "the JSON has too many values: it would take " + bytes
                            + " bytes of memory, and this node's heap allows " + parsedLimitBytes()
                            + ". Split the request, or give the node a larger heap");
        } else if (!caller.holdParsed((int) bytes)) {
            throw new Problem(
                            Problem.UNAVAILABLE,
                            "busy",
                            "other requests have used up the memory for JSON: try again later")
                    .later();
        }
        return text;
    }

    /** The bytes of the body. */
    public byte[] bytes() {
        return body;
    }

    /** Waits for a result until the request's deadline. Returns empty if there is no result by then. */
    public <T> Optional<T> await(CompletableFuture<T> future) throws InterruptedException {
        return await(future, timeout());
    }

    /** Waits at most {@code longest} for the future's result. Returns empty if the wait times out. */
    public <T> Optional<T> await(CompletableFuture<T> future, Duration longest) throws InterruptedException {
        try {
            return Optional.of(caller.within(future, longest).get());
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                return Optional.empty();
            }
            throw new IllegalStateException("a group request failed unexpectedly: " + e.getCause(), e);
        }
    }

    /**
     * Returns a future with the same result, which fails with {@link Refusals#late} if the result does not arrive
     * before the request's deadline. Does not block any thread.
     */
    public <T> CompletableFuture<T> inTime(CompletableFuture<T> future) {
        return caller.within(future, timeout()).exceptionally(failure -> {
            throw failure instanceof TimeoutException ? Refusals.late(this) : Problem.of(failure);
        });
    }

    /**
     * Calls a model, and converts an exception about invalid arguments into a bad-request problem.
     *
     * @throws Problem if the model refuses the arguments
     */
    public <T> T call(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw Problem.bad("wrong-value", String.valueOf(e.getMessage()));
        }
    }

    /** Whether a read may return this node's state without first checking that it is up to date. */
    boolean isLocal() {
        return choice("read", List.of("linearizable", "local")).equals("local");
    }

    /** Returns the time that remains until the request's deadline. */
    public Duration timeout() {
        return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }

    /**
     * Returns how long to wait for an event that may never happen. This is the time that the client has asked for, but
     * at most three quarters of the request's remaining time, so that the client still gets a response.
     */
    public Duration within(Optional<Duration> asked) {
        Duration longest = timeout().dividedBy(4).multipliedBy(3);
        return asked.filter(time -> time.compareTo(longest) < 0).orElse(longest);
    }

    /** The value of a parameter that must be one of these words; the first is the default. */
    public String choice(String parameter, List<String> words) {
        String word = query.text(parameter).orElse(words.get(0));
        if (!words.contains(word)) {
            throw Query.wrong(parameter, "is '" + word + "', but must be " + String.join(" or ", words));
        }
        return word;
    }
}
