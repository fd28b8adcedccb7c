package org.consort.spring.boot;

import java.util.Map;
import java.util.Optional;
import org.consort.ConsortException;
import org.consort.Force;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.monitoring.Inventory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.lang.Nullable;

/**
 * The Actuator endpoint with the lists of the console. It can force a group only if
 * {@code management.endpoint.consort.access} is {@code unrestricted}.
 */
@WebEndpoint(id = "consort", defaultAccess = Access.READ_ONLY)
public class ConsortEndpoint {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1000;
    private static final int STATUS_CONFLICT = 409;

    private final Groups groups;

    ConsortEndpoint(Groups groups) {
        this.groups = groups;
    }

    /** The state of each group, and the names of the lists. */
    @ReadOperation
    public Map<String, Object> groups() {
        return Map.of("groups", groups.details(), "lists", Inventory.LISTS);
    }

    /** A {@linkplain Inventory#read page of a list}. */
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
     * {@linkplain Group#changeStack(ProtocolStack, Force) Forces} a blocked group to continue with the instances in
     * reach. What only the others have is lost.
     *
     * @param force must be true. A request without a body could come from a form of another web site
     */
    @WriteOperation
    public WebEndpointResponse<Map<String, Object>> force(@Selector String group, boolean force) {
        Optional<Group> found = groups.find(group);
        if (found.isEmpty()) {
            return problem(WebEndpointResponse.STATUS_NOT_FOUND, "there is no group '" + group + "'");
        } else if (!force) {
            return problem(WebEndpointResponse.STATUS_BAD_REQUEST, "'force' must be true");
        } else if (found.get().state() == Group.State.ACTIVE) {
            return problem(STATUS_CONFLICT, "the group is not blocked, so there is nothing to force");
        }
        try {
            StackChangeResult result = Outcome.of(
                            found.get().changeStack(found.get().stack(), Force.IF_BLOCKED))
                    .join()
                    .orThrow();
            return new WebEndpointResponse<>(Map.of("missing", result.missing()));
        } catch (ConsortException e) {
            return problem(
                    e instanceof OutcomeUnknownException
                            ? WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE
                            : STATUS_CONFLICT,
                    e.getMessage());
        }
    }

    private static WebEndpointResponse<Map<String, Object>> problem(int status, @Nullable String detail) {
        return new WebEndpointResponse<>(Map.of("detail", String.valueOf(detail)), status);
    }
}
