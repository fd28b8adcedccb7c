package org.consort.commands;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementInfo;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.consort.internal.NameSuggestions;

/**
 * The commands and routes for equilibrium agreements, in which members agree on a value without a log entry for each
 * proposal. This node proposes on behalf of all its clients.
 */
final class AgreementHandlers {

    private static final String AGREEMENTS = "/v1/groups/{group}/agreements";
    private static final String AGREEMENT = AGREEMENTS + "/{agreement}";
    private static final List<String> KINDS = List.of("max-map", "midpoint", "average", "custom");
    private static final double EPSILON = 0.001;

    private AgreementHandlers() {}

    static List<Command> commands() {
        String columns = "agreement=name kind value spread contributors version settled frozen=frozen.value detail";
        return List.of(
                new Command("agree list", "List the equilibrium agreements", "GET ~/agreements")
                        .prints("agreements: " + columns),
                new Command("agree view NAME", "Show an agreement", "GET ~/agreements/{NAME}").prints(columns),
                new Command(
                                "agree open NAME KIND [--epsilon NUMBER] [--function NAME]",
                                "Open an agreement of kind max-map, midpoint, average or custom",
                                "PUT ~/agreements/{NAME}")
                        .sends("{'kind': 'KIND', 'epsilon': '#--epsilon', 'function': '--function'}")
                        .example("load average --epsilon 0.01"),
                new Command(
                                "agree propose NAME VALUE",
                                "Propose a number, or KEY=NUMBER for a max-map",
                                "POST ~/agreements/{NAME}/propose")
                        .before(AgreementHandlers::splitProposal)
                        .sends("{'value': '#VALUE'}")
                        .prints(columns),
                new Command(
                                "agree freeze NAME [--wait DURATION]",
                                "Settle the value and record it in the log",
                                "POST ~/agreements/{NAME}/freeze")
                        .sends("{'waitMillis': '--wait'}")
                        .prints("value epoch=receipt.epoch index=receipt.index"),
                new Command("agree drop NAME [--force]", "Delete an agreement", "DELETE ~/agreements/{NAME}")
                        .destroys("all proposed and frozen values of '{NAME}'"));
    }

    static List<Route> routes() {
        return List.of(
                Route.get(AGREEMENTS, AgreementHandlers::list),
                Route.get(AGREEMENT, request -> ApiResponse.of(facts(named(request)))),
                Route.of("PUT", AGREEMENT, AgreementHandlers::open).fields("kind", "epsilon", "function"),
                Route.of("DELETE", AGREEMENT, AgreementHandlers::drop),
                Route.of("POST", AGREEMENT + "/propose", AgreementHandlers::propose)
                        .fields("value"),
                Route.of(
                                "POST",
                                AGREEMENT + "/freeze",
                                request -> freeze(request, named(request).kind()))
                        .fields("waitMillis"));
    }

    private static void splitProposal(Map<String, Object> arguments) {
        String text = String.valueOf(arguments.get("VALUE"));
        int equals = text.lastIndexOf('=');
        if (equals > 0) {
            arguments.put(
                    "VALUE", Map.of(text.substring(0, equals), Command.number("VALUE", text.substring(equals + 1))));
        }
    }

    private static ApiResponse list(ApiRequest request) {
        return ApiResponse.of(Map.of(
                "agreements",
                request.model(Equilibrium.class).agreements().values().stream()
                        .map(AgreementHandlers::facts)
                        .toList()));
    }

    private static AgreementInfo named(ApiRequest request) {
        String name = request.variable("agreement");
        Map<String, AgreementInfo> all = request.model(Equilibrium.class).agreements();
        AgreementInfo info = all.get(name);
        if (info != null) {
            return info;
        }
        if (all.isEmpty()) {
            throw Refusals.refused(
                    AgreementError.NO_SUCH_AGREEMENT.name(),
                    "no agreement '" + name + "'; none is open yet. A PUT request to this path opens one");
        }
        String nearest = NameSuggestions.to(name, all.keySet()).get(0);
        throw Refusals.refused(
                        AgreementError.NO_SUCH_AGREEMENT.name(),
                        "no agreement '" + name + "'; closest match: '" + nearest + "'")
                .with("nearest", nearest);
    }

    private static Map<String, Object> facts(AgreementInfo info) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", info.name());
        facts.putAll(kindFacts(info.kind()));
        info.status().ifPresent(standing -> {
            facts.put("value", standing.value());
            facts.put("spread", standing.spread());
            facts.put("contributors", standing.contributors());
            facts.put("version", Long.toHexString(standing.version()));
        });
        facts.put("settled", info.status().filter(now -> now.isSettled()).isPresent());
        info.status().flatMap(now -> now.settled()).ifPresent(at -> facts.put("settledAt", GroupJson.receipt(at)));
        info.frozen()
                .ifPresent(frozen -> facts.put(
                        "frozen", Map.of("value", frozen.value(), "receipt", GroupJson.receipt(frozen.receipt()))));
        facts.put("detail", info.detail());
        return facts;
    }

    private static Map<String, Object> kindFacts(AgreementKind<?> kind) {
        Map<String, Object> facts = new LinkedHashMap<>();
        if (kind instanceof CustomKind custom) {
            facts.put("kind", "custom");
            facts.put("function", custom.function());
        } else {
            facts.put("kind", kind instanceof MaxMap ? "max-map" : kind instanceof Average ? "average" : "midpoint");
        }
        facts.put("epsilon", kind.epsilon());
        return facts;
    }

    private static ApiResponse open(ApiRequest request) throws InterruptedException {
        AgreementKind<?> kind = kind(request, request.fields());
        Equilibrium equilibrium = request.model(Equilibrium.class);
        return ApiResponse.acked(
                Outcomes.done(request, () -> equilibrium.open(request.variable("agreement"), kind))
                        .receipt(),
                Map.of());
    }

    private static AgreementKind<?> kind(ApiRequest request, JsonFields fields) {
        String name = fields.text("kind");
        if (fields.has("function") != name.equals("custom")) {
            throw fields.wrong("function", "names the function of kind 'custom' and is not allowed with other kinds");
        }
        if (fields.has("epsilon") && name.equals("max-map")) {
            throw fields.wrong(
                    "epsilon", "applies only to numeric kinds: with kind 'max-map', all members reach the same value");
        }
        double epsilon = fields.has("epsilon") ? fields.decimal("epsilon") : EPSILON;
        return request.call(() -> switch (name) {
            case "max-map" -> new MaxMap();
            case "midpoint" -> new Midpoint(epsilon);
            case "average" -> new Average(epsilon);
            case "custom" -> new CustomKind(fields.text("function"), epsilon);
            default ->
                throw fields.wrong(
                        "kind",
                        "has the unknown value '" + name + "'; closest match: '"
                                + NameSuggestions.to(name, KINDS).get(0) + "'");
        });
    }

    private static ApiResponse drop(ApiRequest request) throws InterruptedException {
        String name = named(request).name();
        Equilibrium equilibrium = request.model(Equilibrium.class);
        return ApiResponse.acked(
                Outcomes.done(request, () -> equilibrium.drop(name)).receipt(), Map.of());
    }

    /**
     * Proposes a value. A proposal has no log entry and so no receipt, so the response is the current state of the
     * agreement at this node.
     */
    private static ApiResponse propose(ApiRequest request) {
        AgreementInfo info = named(request);
        JsonFields fields = request.fields();
        Equilibrium equilibrium = request.model(Equilibrium.class);
        Outcomes.now(request, () -> {
            if (info.kind() instanceof MaxMap map) {
                equilibrium.propose(info.name(), map, fields.numbers("value"));
            } else {
                equilibrium.propose(info.name(), ofNumbers(info.kind()), fields.decimal("value"));
            }
            return info;
        });
        return ApiResponse.of(facts(named(request)));
    }

    /** Casts a kind to its numeric type. This is safe for all kinds except {@code max-map}. */
    @SuppressWarnings("unchecked")
    private static AgreementKind<Double> ofNumbers(AgreementKind<?> kind) {
        return (AgreementKind<Double>) kind;
    }

    private static <T> ApiResponse freeze(ApiRequest request, AgreementKind<T> kind) {
        Duration timeout = request.within(request.fields().millis("waitMillis"));
        CompletableFuture<Outcome<T>> outcome = Outcome.of(
                        request.model(Equilibrium.class).freeze(request.variable("agreement"), kind))
                .completeOnTimeout(
                        new Outcome.Unknown<>("the members have not settled within " + timeout.toMillis() + " ms"),
                        timeout.toNanos(),
                        TimeUnit.NANOSECONDS);
        return ApiResponse.later(request.inTime(outcome).thenApply(AgreementHandlers::frozen), () -> {});
    }

    private static <T> ApiResponse frozen(Outcome<T> reply) {
        Outcome.Done<T> done = Outcomes.done(reply);
        return ApiResponse.acked(done.receipt(), Map.of("value", done.value()));
    }
}
