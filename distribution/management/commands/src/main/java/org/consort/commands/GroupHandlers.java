package org.consort.commands;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.Force;
import org.consort.Group;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.monitoring.HealthFacts;
import org.consort.spi.access.Role;

/** The commands and routes for inspecting groups, changing their stacks and voters, and submitting messages. */
final class GroupHandlers {

    private static final String FORCE_WARNING = """
            If members are missing, bring them back first. The group then continues by itself, and loses nothing.
            --force is for a group whose protocol can no longer order messages, because too many members are gone or the protocol has a bug.
            Every reachable member reports its log. The member with the longest log continues alone, on a new timeline.
            All others rejoin it, including those that return later, and first save their own state in a rescue file.
            Entries that only unreachable members had are lost, even if they were acknowledged. If those members are still running as a group,
            everything that they order until they reconnect is lost too.
            A durable group gets a new ID instead: each other node joins only after you have moved its directory log-GROUP away.
            --force is refused while the protocol still orders messages, unless you add --insist.""";

    private GroupHandlers() {}

    static List<Command> commands() {
        String group = "group=name state view=view.number members=view.members epoch self why";
        String set = "stack set [GROUP] PROTOCOL [KEY=VALUE]... [--transport NAME]";
        String stack = "{'protocol': 'PROTOCOL', 'transport': '--transport', 'settings': 'KEY=VALUE'";
        String voters = "nodes: name role state disk";
        String versions = "modules: module level installed";
        return List.of(
                new Command("group list", "List the groups and their states", "GET /v1/groups")
                        .prints("groups: " + group),
                new Command("group show [GROUP]", "Show the state of one group", "GET ~").prints(group),
                new Command("group view [GROUP]", "Show the current view, oldest member first", "GET ~/view")
                        .prints("view=number index timeline policy members"),
                new Command("group members [GROUP]", "List the members", "GET ~/members")
                        .prints("members: rank name incarnation ordinal addresses properties self")
                        .example("--watch"),
                new Command(
                                "group links [GROUP]",
                                "Show the security level and the secret of each link of this node",
                                "GET ~/security")
                        .prints("level minimum protected secrets; links: peer direction transport level secret"),
                new Command("group events [GROUP]", "List recent views, suspicions and stack changes", "GET ~/history")
                        .prints("events: id type view=number what=state|stack.protocol members joined left why"),
                new Command("group statistics [GROUP]", "Show the counters", "GET ~/statistics").prints("statistics:"),
                new Command("group settings [GROUP]", "Show this node's configuration of the group", "GET ~/settings")
                        .prints("settings:"),
                new Command(
                                "submit [GROUP] TEXT [--id ID] [--level best-effort|reliable|atomic]",
                                "Submit a message",
                                "POST ~/messages?id={--id}&level={--level}")
                        .sends("TEXT")
                        .example("orders 'two chairs'"),
                new Command("stack show [GROUP]", "Show the current stack", "GET ~/stack")
                        .prints("protocol transport settings"),
                new Command("stack list", "List the installed protocols, transports and models", "GET /v1/modules")
                        .prints("protocols transports; modules: kind type bundle version"),
                new Command(set, "Change the stack; omitted protocol settings return to their defaults", "PUT ~/stack")
                        .sends(stack + "}")
                        .prints("outcome epoch after=lastIndex")
                        .example("ring resilience=2 --transport aeron"),
                new Command(
                                set + " --force [--insist] [--yes]",
                                "Force a blocked group to continue, which can lose acknowledged writes",
                                "POST ~/stack/force")
                        .sends(stack + ", 'insist': '--insist', 'confirmed': '--yes'}")
                        .prints("outcome epoch after=lastIndex timeline missing lost"),
                new Command("voters list", "List voters and learners", "GET ~/voters").prints(voters),
                new Command("voters add NAME", "Make a member a voter", "POST ~/voters")
                        .sends("{'add': ['NAME']}")
                        .prints(voters),
                new Command("voters remove NAME", "Remove a voter", "POST ~/voters")
                        .sends("{'remove': ['NAME']}")
                        .prints(voters),
                new Command("voters replace OLD [NEW]", "Replace a voter or its disk", "POST ~/voters")
                        .sends("{'replace': ['OLD', 'NEW']}")
                        .prints(voters),
                new Command("versions list [GROUP]", "List the version levels", "GET ~/versions").prints(versions),
                new Command(
                                "versions raise [GROUP]",
                                "Raise the version levels, which can't be undone",
                                "POST ~/versions/raise")
                        .prints(versions));
    }

    static List<Route> routes() {
        return List.of(
                Route.get("/v1/groups", GroupHandlers::groups).load(Route.Load.LOCAL),
                Route.get(
                                "/v1/health",
                                request -> ApiResponse.of(
                                        HealthFacts.of(request.node().health().recent())))
                        .load(Route.Load.LOCAL),
                Route.get("/v1/modules", request -> ApiResponse.of(AvailableModules.here()))
                        .load(Route.Load.LOCAL),
                Route.get(
                                "/v1/groups/{group}/statistics",
                                request -> ApiResponse.of(Map.of(
                                        "statistics",
                                        request.group().statistics().toMap())))
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}/history", GroupHandlers::history)
                        .query("after")
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}", request -> ApiResponse.of(GroupJson.group(request.group())))
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}/view", request -> ApiResponse.of(GroupJson.view(view(request))))
                        .load(Route.Load.LOCAL),
                Route.get(
                                "/v1/groups/{group}/security",
                                request -> ApiResponse.of(GroupJson.security(
                                        request.group().admin().security())))
                        .load(Route.Load.LOCAL),
                Route.get("/v1/groups/{group}/members", GroupHandlers::members).load(Route.Load.LOCAL),
                Route.get(
                                "/v1/groups/{group}/stack",
                                request -> ApiResponse.of(
                                        GroupJson.stack(request.group().stack())))
                        .load(Route.Load.LOCAL),
                Route.of("PUT", "/v1/groups/{group}/stack", GroupHandlers::changeStack)
                        .fields("protocol", "transport", "settings")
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
                        .query("id", "level")
                        .role(Role.WRITE),
                Route.get(
                                "/v1/groups/{group}/settings",
                                request -> ApiResponse.of(
                                        Map.of("settings", request.node().settings(request.group()))))
                        .localOnly(),
                Route.of("POST", "/v1/groups/{group}/stack/force", GroupHandlers::forceStack)
                        .fields("protocol", "transport", "settings", "insist", "confirmed")
                        .localOnly());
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
                        .map(member -> GroupJson.member(member, view, request.group()))
                        .toList()));
    }

    private static ApiResponse submit(ApiRequest request) throws InterruptedException {
        Optional<String> id = request.query().text("id").map(GroupHandlers::checked);
        ByteBuffer message = ByteBuffer.wrap(request.bytes());
        Group group = request.group();
        Delivery level = Delivery.valueOf(request.choice("level", List.of("atomic", "reliable", "best-effort"))
                .toUpperCase(Locale.ROOT)
                .replace('-', '_'));
        if (id.isPresent() && level != Delivery.ATOMIC) {
            throw Query.wrong("id", "requires the level atomic");
        }
        return ApiResponse.acked(
                Outcomes.done(
                                request,
                                () -> id.isPresent() ? group.submit(message, id.get()) : group.submit(message, level))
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

    /**
     * Returns the stack that a client requests. The transport is left unspecified unless the client changes it, so that
     * the request can't undo an operator's concurrent change.
     */
    private static ProtocolStack wantedStack(ApiRequest request) {
        JsonFields fields = request.fields();
        ProtocolStack present = request.group().stack();
        return new ProtocolStack(
                fields.text("protocol"),
                fields.textIf("transport")
                        .filter(name -> !name.equals(present.transport()))
                        .orElse(""),
                fields.texts("settings"));
    }

    private static ApiResponse changeStack(ApiRequest request) throws InterruptedException {
        return ApiResponse.of(facts(await(request, request.changeStack(wantedStack(request)))));
    }

    private static ApiResponse forceStack(ApiRequest request) throws InterruptedException {
        Group group = request.group();
        JsonFields fields = request.fields();
        if (!fields.flag("confirmed")) {
            String state = group.state() + (group.stateDetail().isEmpty() ? "" : ": " + group.stateDetail());
            throw Problem.bad("unconfirmed", FORCE_WARNING + "\ngroup " + group.name() + " is " + state)
                    .with("confirm", "--yes");
        }
        ProtocolStack stack = new ProtocolStack(
                fields.text("protocol"), fields.textIf("transport").orElse(""), fields.texts("settings"));
        StackChangeResult forced = await(
                request, request.forceStack(stack, fields.flag("insist") ? Force.EVEN_IF_ORDERING : Force.IF_BLOCKED));
        Map<String, Object> facts = facts(forced);
        facts.put("timeline", Long.toHexString(forced.timeline()));
        facts.put("missing", forced.missing());
        facts.put(
                "lost",
                forced.missing().isEmpty()
                        ? "nothing: all members were reached"
                        : "entries that only " + String.join(",", forced.missing()) + " had after index "
                                + forced.lastIndex()
                                + "; those members keep any that they still have, in their logs or in rescue files");
        return ApiResponse.of(facts);
    }

    private static Map<String, Object> facts(StackChangeResult changed) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("outcome", "changed");
        facts.put("epoch", changed.epoch());
        facts.put("lastIndex", changed.lastIndex());
        return facts;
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
        await(request, request.changeVoters(remove, add));
        return voters(request);
    }

    private static ApiResponse versions(ApiRequest request) {
        return ApiResponse.of(GroupJson.versions(request.group().status()));
    }

    private static ApiResponse raiseVersions(ApiRequest request) throws InterruptedException {
        await(request, request.raiseVersionLevels());
        return versions(request);
    }

    private static <T> T await(ApiRequest request, CompletableFuture<T> change) throws InterruptedException {
        Outcome<T> outcome = request.await(Outcome.of(change)).orElseThrow(() -> Refusals.late(request));
        if (outcome instanceof Outcome.Done<T> done) {
            return done.value();
        } else if (outcome instanceof Outcome.NotExecuted<?> refused) {
            throw new Problem(Problem.CONFLICT, "rejected", "nothing was changed: " + refused.detail())
                    .with("outcome", "rejected")
                    .with("reason", Outcome.Reason.REFUSED);
        }
        throw Refusals.unknown(((Outcome.Unknown<?>) outcome).detail());
    }
}
