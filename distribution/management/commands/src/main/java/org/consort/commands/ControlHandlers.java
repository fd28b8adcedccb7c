package org.consort.commands;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.control.Change;
import org.consort.control.CommitRule;
import org.consort.control.Control;
import org.consort.control.Decision;
import org.consort.control.History;
import org.consort.control.HistoryRecord;
import org.consort.control.Result;
import org.consort.control.Target;

/**
 * The commands and routes of peer-to-peer control, which submit changes for members to execute and show the history of
 * changes.
 */
final class ControlHandlers {

    private static final long RECORDS = 100;

    private ControlHandlers() {}

    static List<Command> commands() {

        return List.of(
                new Command(
                                "group history [GROUP] [--last N]",
                                "Show the latest changes and the head of their history",
                                "GET ~/changes?last={--last}")
                        .prints(
                                "records: number epoch=receipt.epoch index=receipt.index decided=decidedAt type origin decision hash; changes=count head=hash"),
                new Command(
                                "change make TYPE [TEXT] [--rule RULE]",
                                "Submit a change that members vote on",
                                "POST ~/changes")
                        .sends("{'type': 'TYPE', 'text': 'TEXT', 'rule': '--rule'}")
                        .prints("outcome decision epoch=receipt.epoch index=receipt.index")
                        .succeedsIf("decision", "COMMITTED"));
    }

    static List<Route> routes() {
        return List.of(
                Route.get("/v1/groups/{group}/changes", ControlHandlers::history)
                        .query("last"),
                Route.of("POST", "/v1/groups/{group}/changes", ControlHandlers::change)
                        .fields(
                                "type",
                                "text",
                                "base64",
                                "members",
                                "where",
                                "rule",
                                "timeoutMillis",
                                "ejectOnMismatch"));
    }

    private static ApiResponse history(ApiRequest request) {
        History history = request.model(Control.class).history();
        long last = request.query().number("last").orElse(RECORDS);
        List<HistoryRecord> records = history.records();
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("count", history.head().count());
        facts.put("hash", history.head().hash());
        facts.put(
                "records",
                records.stream()
                        .skip(Math.max(0, records.size() - Math.max(0, last)))
                        .map(ControlHandlers::facts)
                        .toList());
        return ApiResponse.of(facts);
    }

    private static Map<String, Object> facts(HistoryRecord record) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("number", record.number());
        facts.put("receipt", GroupJson.receipt(record.receipt()));
        facts.put("decidedAt", record.decidedAt());
        facts.put("type", record.type());
        facts.put("origin", record.origin().name());
        facts.put("decision", record.status());
        facts.put("hash", record.hash());
        return facts;
    }

    private static ApiResponse change(ApiRequest request) throws InterruptedException {
        JsonFields fields = request.fields();
        Change change = request.call(() -> new Change(
                fields.text("type"),
                ByteBuffer.wrap(fields.has("text") || fields.has("base64") ? fields.bytes() : new byte[0]),
                target(fields),
                rule(fields.textIf("rule").orElse("all")),
                fields.millis("timeoutMillis").orElse(limit(request)),
                fields.flag("ejectOnMismatch")));
        Decision decision = Outcomes.done(
                        request, () -> request.model(Control.class).submit(change))
                .value();
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("decision", decision.status());
        facts.put("decidedAt", decision.decidedAt());
        facts.put(
                "results",
                decision.results().stream().map(ControlHandlers::facts).toList());
        return ApiResponse.acked(decision.receipt(), facts);
    }

    /**
     * Returns the default time limit of a change, which is short enough for the change to be decided before the request
     * times out.
     */
    private static Duration limit(ApiRequest request) {
        Duration timeout = request.timeout().dividedBy(4).multipliedBy(3);
        return timeout.isZero() ? Duration.ofMillis(1) : timeout;
    }

    private static Target target(JsonFields fields) {
        if (fields.has("members") && fields.has("where")) {
            throw fields.wrong("where", "cannot be combined with 'members'");
        }
        if (fields.has("members")) {
            return new Target.Named(Set.copyOf(fields.list("members")));
        }
        return fields.textIf("where").map(Target::where).orElse(Target.all());
    }

    private static CommitRule rule(String text) {
        return switch (text) {
            case "all" -> CommitRule.all();
            case "majority" -> CommitRule.majority();
            case "any" -> CommitRule.any();
            default -> text.matches("[0-9]{1,6}") ? CommitRule.atLeast(Integer.parseInt(text)) : CommitRule.named(text);
        };
    }

    private static Map<String, Object> facts(Result result) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("member", result.member().name());
        facts.put("kind", result.kind());
        Json.putBytes(facts, result.value());
        facts.put("reason", result.reason());
        return facts;
    }
}
