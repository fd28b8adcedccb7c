package org.consort.spring.boot;

import java.util.Map;
import java.util.Optional;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.monitoring.Inventory;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.lang.Nullable;

/** The Actuator endpoint with the lists of the console. */
@WebEndpoint(id = "consort")
public class ConsortEndpoint {

    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1000;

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
        Optional<Group> found =
                groups.all().stream().filter(each -> each.name().equals(group)).findFirst();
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

    private static WebEndpointResponse<Map<String, Object>> problem(int status, @Nullable String detail) {
        return new WebEndpointResponse<>(Map.of("detail", String.valueOf(detail)), status);
    }
}
