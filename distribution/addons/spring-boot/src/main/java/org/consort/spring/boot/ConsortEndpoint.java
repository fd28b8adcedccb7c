package org.consort.spring.boot;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.consort.ConsortException;
import org.consort.Force;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.ProtocolStack;
import org.consort.Provisional;
import org.consort.VoterId;
import org.consort.internal.TokenFile;
import org.consort.monitoring.HealthFacts;
import org.consort.monitoring.Inventory;
import org.consort.service.ServiceInfo;
import org.consort.service.Services;
import org.consort.spi.access.Role;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.lang.Nullable;
import org.springframework.util.StringUtils;

/**
 * The Actuator endpoint that serves the same lists as Consort's console. It can force a group, change its voters, raise
 * its version levels, or act on a service only if {@code management.endpoint.consort.access} is {@code unrestricted},
 * and only for a request with an operator's token. The token is in the body, because an endpoint can't read headers
 * under all of Spring's web frameworks.
 */
@WebEndpoint(id = "consort", defaultAccess = Access.READ_ONLY)
@Provisional
public class ConsortEndpoint {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1000;
    private static final int SERVICE_WAIT_SECONDS = 30;
    private static final int STATUS_FORBIDDEN = 403;
    private static final int STATUS_CONFLICT = 409;

    private final Groups groups;
    private final Optional<TokenFile> tokens;

    ConsortEndpoint(Groups groups, Optional<TokenFile> tokens) {
        this.tokens = tokens;
        this.groups = groups;
    }

    /** Returns the state of each group, the problems of the node, and the names of the available lists. */
    @ReadOperation
    public Map<String, Object> groups() {
        return Map.of("groups", groups.details(), "health", HealthFacts.of(groups.health()), "lists", Inventory.LISTS);
    }

    /**
     * Returns {@linkplain Inventory#read one page} of one of a group's inventory lists, such as its locks or queues.
     */
    @ReadOperation
    public WebEndpointResponse<Map<String, Object>> list(
            @Selector String group,
            @Selector String list,
            @Nullable String search,
            @Nullable Long offset,
            @Nullable Integer limit) {
        Optional<Group> found = groups.find(group);
        if (found.isEmpty()) {
            return problem(WebEndpointResponse.STATUS_NOT_FOUND, "there is no group '" + group + "'");
        } else if (limit != null && limit > MAX_LIMIT) {
            return problem(WebEndpointResponse.STATUS_BAD_REQUEST, "the limit must be at most " + MAX_LIMIT);
        }
        try {
            var page = new Inventory.Page(
                    search == null ? "" : search, offset == null ? 0 : offset, limit == null ? DEFAULT_LIMIT : limit);
            return new WebEndpointResponse<>(new Inventory(found.get(), table -> true).read(list, page));
        } catch (IllegalArgumentException e) {
            return problem(WebEndpointResponse.STATUS_BAD_REQUEST, e.getMessage());
        } catch (ConsortException e) {
            return problem(WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE, e.getMessage());
        }
    }

    /**
     * Returns one replicated service, with the role and the release of each replica.
     *
     * @param list must be {@code services}
     */
    @ReadOperation
    public WebEndpointResponse<Map<String, Object>> service(
            @Selector String group, @Selector String list, @Selector String name) {
        return withServices(
                group,
                list,
                services -> Optional.ofNullable(services.list().get(name))
                        .map(service -> new WebEndpointResponse<>(facts(service)))
                        .orElseGet(() ->
                                problem(WebEndpointResponse.STATUS_NOT_FOUND, "there is no service '" + name + "'")));
    }

    /**
     * {@linkplain org.consort.GroupAdmin#changeStack(ProtocolStack, Force) Forces} a blocked group to continue with the
     * instances that are reachable. Data that only the other instances have is lost.
     *
     * @param force must be true, to confirm the request
     */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> force(
            @Selector String group, boolean force, @Nullable String token) {
        Optional<Group> found = groups.find(group);
        if (!isOperator(token)) {
            return forbidden();
        } else if (found.isEmpty()) {
            return problem(WebEndpointResponse.STATUS_NOT_FOUND, "there is no group '" + group + "'");
        } else if (!force) {
            return problem(WebEndpointResponse.STATUS_BAD_REQUEST, "'force' must be true");
        } else if (found.get().state() == Group.State.ACTIVE) {
            return problem(STATUS_CONFLICT, "the group is not blocked, so there is nothing to force");
        }
        return answer(
                found.get().admin().changeStack(found.get().stack(), Force.IF_BLOCKED),
                result -> Map.of("missing", result.missing()));
    }

    /**
     * {@linkplain org.consort.GroupAdmin#changeVoters Changes the voters} of a durable group, and returns their names.
     * To restore the vote of a voter that has a new disk, name the voter in both {@code remove} and {@code add}.
     *
     * @param list must be {@code voters}
     * @param remove names of voters, separated by commas
     * @param add names of members, separated by commas
     */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> changeVoters(
            @Selector String group,
            @Selector String list,
            @Nullable String remove,
            @Nullable String add,
            @Nullable String token) {
        Optional<Group> found = groups.find(group);
        if (!isOperator(token)) {
            return forbidden();
        } else if (found.isEmpty()) {
            return problem(WebEndpointResponse.STATUS_NOT_FOUND, "there is no group '" + group + "'");
        } else if (!list.equals("voters")) {
            return problem(WebEndpointResponse.STATUS_NOT_FOUND, "only the list 'voters' can be changed");
        } else if (names(remove).isEmpty() && names(add).isEmpty()) {
            return problem(WebEndpointResponse.STATUS_BAD_REQUEST, "name a node in 'remove' or 'add'");
        }
        return answer(
                found.get().admin().changeVoters(names(remove), names(add)),
                voters -> Map.of(
                        "voters", voters.stream().map(VoterId::name).sorted().toList()));
    }

    /**
     * {@linkplain org.consort.GroupAdmin#raiseVersionLevels Raises the version levels}, which can't be undone, and
     * returns them.
     *
     * @param list must be {@code versions}
     * @param action must be {@code raise}
     */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> raiseVersions(
            @Selector String group, @Selector String list, @Selector String action, @Nullable String token) {
        Optional<Group> found = groups.find(group);
        if (!isOperator(token)) {
            return forbidden();
        } else if (found.isEmpty()) {
            return problem(WebEndpointResponse.STATUS_NOT_FOUND, "there is no group '" + group + "'");
        } else if (!list.equals("versions") || !action.equals("raise")) {
            return problem(WebEndpointResponse.STATUS_NOT_FOUND, "use 'versions/raise' or 'services/NAME/ACTION'");
        }
        return answer(found.get().admin().raiseVersionLevels(), levels -> Map.of("versions", Groups.versions(levels)));
    }

    /**
     * Acts on a replicated service, and returns it as {@link #service} does, or nothing if it is removed.
     *
     * @param list must be {@code services}
     * @param action {@code checkpoint}, {@code promote}, {@code accept} or {@code remove}
     * @param force must be true for all but a checkpoint, to confirm the request
     */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> changeService(
            @Selector String group,
            @Selector String list,
            @Selector String name,
            @Selector String action,
            @Nullable Boolean force,
            @Nullable String token) {
        Optional<ServiceAction> found = ServiceAction.named(action);
        Optional<String> risk = found.flatMap(ServiceAction::risk);
        if (!isOperator(token)) {
            return forbidden();
        } else if (found.isEmpty()) {
            return problem(
                    WebEndpointResponse.STATUS_NOT_FOUND,
                    "there is no action '" + action + "': use one of " + Arrays.toString(ServiceAction.values()));
        } else if (risk.isPresent() && !Boolean.TRUE.equals(force)) {
            return problem(WebEndpointResponse.STATUS_BAD_REQUEST, risk.get() + ". To confirm, set 'force' to true");
        }
        // The copy times out, so that the action itself continues.
        return withServices(
                group,
                list,
                services -> answer(
                        found.get().start(services, name).copy().orTimeout(SERVICE_WAIT_SECONDS, TimeUnit.SECONDS),
                        done -> Optional.ofNullable(services.list().get(name))
                                .map(ConsortEndpoint::facts)
                                .orElse(Map.of())));
    }

    private WebEndpointResponse<Map<String, Object>> withServices(
            String group, String list, Function<Services, WebEndpointResponse<Map<String, Object>>> operation) {
        Optional<Group> found = groups.find(group);
        if (found.isEmpty()) {
            return problem(WebEndpointResponse.STATUS_NOT_FOUND, "there is no group '" + group + "'");
        } else if (!list.equals("services")) {
            return problem(WebEndpointResponse.STATUS_NOT_FOUND, "only the items of the list 'services' have paths");
        }
        try {
            return operation.apply(Inventory.model(found.get(), Services.class, "services"));
        } catch (IllegalArgumentException e) {
            return problem(WebEndpointResponse.STATUS_BAD_REQUEST, e.getMessage());
        } catch (ConsortException e) {
            return problem(WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE, e.getMessage());
        }
    }

    private static Map<String, Object> facts(ServiceInfo service) {
        return new TreeMap<>(Map.of(
                "name", service.name(),
                "replication", service.algorithm(),
                "replicas",
                        service.replicas().stream()
                                .map(replica -> new TreeMap<>(Map.of(
                                        "member", replica.member().name(),
                                        "role", replica.role().name(),
                                        "release", replica.release())))
                                .toList(),
                "calls", service.calls(),
                "mismatches", service.mismatches(),
                "detail", service.detail()));
    }

    private boolean isOperator(@Nullable String token) {
        return tokens.flatMap(file -> file.client(Objects.requireNonNullElse(token, "")))
                .filter(client -> client.role().includes(Role.OPERATE))
                .isPresent();
    }

    private WebEndpointResponse<Map<String, Object>> forbidden() {
        return problem(
                STATUS_FORBIDDEN,
                "the field 'token' must have a token with the role 'operate', from the file that consort.actuator.credentials names"
                        + (tokens.isPresent() ? "" : ". That property is not set"));
    }

    private static Set<String> names(@Nullable String text) {
        return Set.copyOf(List.of(StringUtils.tokenizeToStringArray(text, ",")));
    }

    private static <T> WebEndpointResponse<Map<String, Object>> answer(
            CompletableFuture<T> change, Function<T, Map<String, Object>> body) {
        try {
            return new WebEndpointResponse<>(
                    body.apply(Outcome.of(change).join().orThrow()));
        } catch (ConsortException e) {
            return problem(
                    e instanceof OutcomeUnknownException
                            ? WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE
                            : STATUS_CONFLICT,
                    e.getMessage());
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException) {
                return problem(
                        WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE,
                        "the action has not ended in time, and may still take effect");
            } else if (e.getCause() instanceof IllegalStateException replicaFailed) {
                return problem(STATUS_CONFLICT, replicaFailed.getMessage());
            }
            throw e;
        }
    }

    private static WebEndpointResponse<Map<String, Object>> problem(int status, @Nullable String detail) {
        return new WebEndpointResponse<>(Map.of("detail", String.valueOf(detail)), status);
    }
}
