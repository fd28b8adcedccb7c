package org.consort.commands;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.spi.Role;

/** Groups, their stacks and voters, and messages to them. */
final class GroupHandlers {

    private GroupHandlers() {}

    static List<Route> routes() {
        return List.of(
                Route.get("/v1/groups", GroupHandlers::groups).load(Route.Load.LOCAL),
                Route.get("/v1/modules", request -> ApiResponse.of(AvailableModules.here()))
                        .load(Route.Load.LOCAL),
                Route.get(
                                "/v1/groups/{group}/statistics",
                                request -> ApiResponse.of(Map.of(
                                        "statistics",
                                        new TreeMap<>(request.group().statistics()))))
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}/history", GroupHandlers::history)
                        .query("after")
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}", request -> ApiResponse.of(GroupJson.group(request.group())))
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}/view", request -> ApiResponse.of(GroupJson.view(view(request))))
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}/members", GroupHandlers::members).load(Route.Load.LOCAL),
                Route.get(
                                "/v1/groups/{group}/stack",
                                request -> ApiResponse.of(
                                        GroupJson.stack(request.group().stack())))
                        .load(Route.Load.LOCAL),
                Route.of("PUT", "/v1/groups/{group}/stack", GroupHandlers::changeStack)
                        .fields("protocol", "transport", "security", "settings")
                        .load(Route.Load.OPERATOR),
                Route.get("/v1/groups/{group}/voters", GroupHandlers::voters).load(Route.Load.LOCAL),
                Route.of("POST", "/v1/groups/{group}/voters", GroupHandlers::changeVoters)
                        .fields("remove", "add", "replace")
                        .load(Route.Load.OPERATOR),
                Route.get("/v1/groups/{group}/versions", GroupHandlers::versions)
                        .load(Route.Load.LOCAL),
                Route.of("POST", "/v1/groups/{group}/versions/raise", GroupHandlers::raiseVersions)
                        .load(Route.Load.OPERATOR),
                Route.of("POST", "/v1/groups/{group}/messages", GroupHandlers::submit)
                        .query("id")
                        .role(Role.WRITE));
    }

    private static ApiResponse groups(ApiRequest request) {
        return ApiResponse.of(Map.of(
                "groups", request.node().groups().stream().map(GroupJson::group).toList()));
    }

    private static ApiResponse history(ApiRequest request) {
        long after = request.query().number("after").orElse(0L);
        return ApiResponse.of(Map.of(
                "events", request.node().history(request.group()).after(after).events()));
    }

    private static View view(ApiRequest request) {
        return GroupJson.viewOf(request.group())
                .orElseThrow(() -> new Problem(
                                Problem.UNAVAILABLE,
                                "no-view",
                                "no view yet: the group is " + request.group().state() + ". "
                                        + request.group().stateDetail())
                        .later());
    }

    private static ApiResponse members(ApiRequest request) {
        View view = view(request);
        return ApiResponse.of(Map.of(
                "members",
                view.members().stream()
                        .map(member -> GroupJson.member(member, view))
                        .toList()));
    }

    private static ApiResponse submit(ApiRequest request) throws InterruptedException {
        Optional<String> id = request.query().text("id").map(GroupHandlers::checked);
        ByteBuffer message = ByteBuffer.wrap(request.bytes());
        Group group = request.group();
        return ApiResponse.acked(
                Outcomes.done(request, () -> id.isPresent() ? group.submit(message, id.get()) : group.submit(message))
                        .value(),
                Map.of());
    }

    private static String checked(String id) {
        try {
            return Message.checkId(id);
        } catch (IllegalArgumentException e) {
            throw Query.wrong("id", "is invalid: " + e.getMessage());
        }
    }

    /** The stack that a client asks for. What it does not change is left open, so that it can't undo an operator's concurrent change. */
    private static ProtocolStack wantedStack(ApiRequest request) {
        JsonFields fields = request.fields();
        ProtocolStack present = request.group().stack();
        return new ProtocolStack(
                fields.text("protocol"),
                fields.textIf("transport")
                        .filter(name -> !name.equals(present.transport()))
                        .orElse(""),
                fields.textIf("security")
                        .filter(level -> !level.equals(present.security()))
                        .orElse(""),
                fields.texts("settings"));
    }

    private static ApiResponse changeStack(ApiRequest request) throws InterruptedException {
        ProtocolStack stack = wantedStack(request);
        Outcome<StackChangeResult> outcome =
                request.await(Outcome.of(request.changeStack(stack))).orElseThrow(() -> Refusals.late(request));
        if (outcome instanceof Outcome.Done<StackChangeResult> changed) {
            Map<String, Object> facts = new LinkedHashMap<>();
            facts.put("outcome", "changed");
            facts.put("epoch", changed.value().epoch());
            facts.put("lastIndex", changed.value().lastIndex());
            return ApiResponse.of(facts);
        }
        throw problem(outcome);
    }

    private static ApiResponse voters(ApiRequest request) {
        return ApiResponse.of(GroupJson.voters(request.group().status()));
    }

    private static ApiResponse changeVoters(ApiRequest request) throws InterruptedException {
        JsonFields fields = request.fields();
        List<String> remove = new ArrayList<>(fields.list("remove"));
        List<String> add = new ArrayList<>(fields.list("add"));
        List<String> replace = fields.list("replace");
        if (replace.size() > 2) {
            throw fields.wrong("replace", "must name the old voter and, unless it has the same name, the new one");
        } else if (!replace.isEmpty()) {
            remove.add(replace.get(0));
            add.add(replace.get(replace.size() - 1));
        }
        Outcome<?> outcome =
                request.await(Outcome.of(request.changeVoters(remove, add))).orElseThrow(() -> Refusals.late(request));
        if (outcome instanceof Outcome.Done) {
            return voters(request);
        }
        throw problem(outcome);
    }

    private static ApiResponse versions(ApiRequest request) {
        return ApiResponse.of(GroupJson.versions(request.group().status()));
    }

    private static ApiResponse raiseVersions(ApiRequest request) throws InterruptedException {
        Outcome<?> outcome =
                request.await(Outcome.of(request.raiseVersionLevels())).orElseThrow(() -> Refusals.late(request));
        if (outcome instanceof Outcome.Done) {
            return versions(request);
        }
        throw problem(outcome);
    }

    private static Problem problem(Outcome<?> outcome) {
        if (outcome instanceof Outcome.NotExecuted<?> refused) {
            return new Problem(Problem.CONFLICT, "rejected", "nothing was changed: " + refused.detail())
                    .with("outcome", "rejected")
                    .with("reason", Outcome.Reason.REFUSED);
        }
        return Refusals.unknown(((Outcome.Unknown<?>) outcome).detail());
    }
}
