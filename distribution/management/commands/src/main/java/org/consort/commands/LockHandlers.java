package org.consort.commands;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockInfo;
import org.consort.database.LockRequest;

/**
 * The commands and routes for database locks. An HTTP client may disappear without notice, so each of its locks has a
 * lease.
 */
final class LockHandlers {

    private static final String LOCKS = "/v1/groups/{group}/locks";
    private static final List<String> SCOPE = List.of("table", "key", "keyBase64", "prefix", "shared");
    private static final Duration LEASE = Duration.ofSeconds(30);

    private LockHandlers() {}

    static List<Command> commands() {

        return List.of(
                new Command("lock list", "List held and requested locks", "GET ~/locks")
                        .prints("locks: lock member held token scopes waitsFor passesOn"),
                new Command(
                                "lock take TABLE [KEY] [--lease DURATION] [--wait DURATION]",
                                "Lock a table or a row",
                                "POST ~/locks")
                        .sends(
                                "{'scopes': [{'table': 'TABLE', 'key': 'KEY'}], 'leaseMillis': '--lease', 'waitMillis': '--wait'}")
                        .prints("lock token"),
                new Command(
                                "lock renew LOCK TOKEN [--lease DURATION]",
                                "Extend a lease",
                                "PUT ~/locks/{LOCK}?token={TOKEN}")
                        .sends("{'leaseMillis': '--lease'}"),
                new Command("lock release LOCK TOKEN", "Release a lock", "DELETE ~/locks/{LOCK}?token={TOKEN}"));
    }

    static List<Route> routes() {
        return List.of(
                Route.get(LOCKS, LockHandlers::list),
                Route.of("POST", LOCKS, LockHandlers::lock).fields("scopes", "leaseMillis", "waitMillis"),
                Route.of("PUT", LOCKS + "/{lock}", LockHandlers::renew)
                        .query("token")
                        .fields("leaseMillis"),
                Route.of("DELETE", LOCKS + "/{lock}", LockHandlers::unlock).query("token"));
    }

    private static ApiResponse list(ApiRequest request) throws InterruptedException {
        return ApiResponse.of(Map.of(
                "locks",
                new ClientDatabase(request)
                        .locks().stream().map(LockHandlers::facts).toList()));
    }

    private static Map<String, Object> facts(LockInfo info) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("lock", info.lock());
        facts.put("member", info.member().name());
        facts.put("held", info.token().isPresent());
        info.token().ifPresent(token -> facts.put("token", token.toString()));
        facts.put(
                "scopes",
                info.scopes().stream()
                        .map(scope -> scope.table() + scope.range() + (scope.exclusive() ? "" : " shared"))
                        .toList());
        facts.put("waitsFor", info.waitsFor());
        info.delay().ifPresent(delay -> {
            facts.put("delayMillis", delay.toMillis());
            facts.put("passesOn", "when " + info.member().name() + " releases it, or in " + delay.toSeconds() + " s");
        });
        return facts;
    }

    private static ApiResponse lock(ApiRequest apiRequest) throws InterruptedException {
        JsonFields fields = apiRequest.fields();
        // A lock that is granted after the request has timed out is of no use to the client.
        Duration timeout = apiRequest.within(fields.millis("waitMillis"));
        LockRequest request = apiRequest.call(() -> new LockRequest(
                fields.objects("scopes", SCOPE).stream()
                        .map(LockHandlers::scope)
                        .toList(),
                Optional.of(fields.millis("leaseMillis").orElse(LEASE)),
                Optional.of(timeout),
                Optional.empty()));
        CompletableFuture<Void> unwanted = new CompletableFuture<>();
        CompletableFuture<Outcome<LockHandle>> locked = new ClientDatabase(apiRequest).lock(request, unwanted);
        return ApiResponse.later(
                apiRequest.inTime(locked).thenApply(LockHandlers::granted), () -> unwanted.complete(null));
    }

    private static ApiResponse granted(Outcome<LockHandle> reply) {
        LockHandle grant = Outcomes.done(reply).value();
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("lock", grant.lock());
        facts.put("token", grant.token().toString());
        return ApiResponse.acked(Outcomes.done(reply).receipt(), facts);
    }

    private static LockRequest.Scope scope(JsonFields fields) {
        KeyRange range = KeyRange.all();
        if (fields.has("prefix")) {
            range = KeyRange.prefix(fields.text("prefix"));
        } else if (fields.has("key") || fields.has("keyBase64")) {
            range = KeyRange.only(TransactionJson.key(fields));
        }
        return new LockRequest.Scope(fields.text("table"), range, !fields.flag("shared"));
    }

    private static ApiResponse renew(ApiRequest request) throws InterruptedException {
        Duration lease = request.fields().millis("leaseMillis").orElse(LEASE);
        LockHandle grant = grant(request);
        return ApiResponse.acked(new ClientDatabase(request).renew(grant, lease), Map.of());
    }

    private static ApiResponse unlock(ApiRequest request) throws InterruptedException {
        LockHandle grant = grant(request);
        return ApiResponse.acked(new ClientDatabase(request).unlock(grant), Map.of());
    }

    private static LockHandle grant(ApiRequest request) {
        String token = request.query().text("token").orElseThrow(() -> Query.missing("token"));
        return request.call(() -> TransactionJson.grant(Long.parseLong(request.variable("lock")), token));
    }
}
