package org.consort.features.commands;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.commands.Command;
import org.consort.commands.Problem;
import org.consort.commands.Route;
import org.consort.feature.BundleArtifact;
import org.consort.feature.Deployment;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.feature.Features;
import org.consort.spi.access.Role;

/**
 * Shows the features of a group and their deployments, as read from this node's replica. {@link DeploymentHandlers}
 * handles the requests that change features.
 */
final class FeatureHandlers {

    static final String FEATURES = "/v1/groups/{group}/features";
    static final String FEATURE = FEATURES + "/{feature}";
    private static final long LAST = 20;

    private FeatureHandlers() {}

    static List<Command> commands() {

        return List.of(
                new Command("feature list", "List the installed features", "GET ~/features")
                        .prints("features: feature=name version bundles=bundleCount where; problems: member problem"),
                new Command("feature show NAME", "Show a feature and its bundles", "GET ~/features/{NAME}")
                        .before(FeatureHandlers::checkName)
                        .prints(
                                "feature=name id where; bundles: bundle=id size=sizeBytes sha256; problems: member problem; = document"),
                new Command("feature history [--last N]", "List the deployments", "GET ~/deployments?last={--last}")
                        .prints("deployments: id time action feature submitter phase reason"));
    }

    static List<Route> routes() {
        return List.of(
                Route.of("GET", FEATURES, FeatureHandlers::list).role(Role.READ).load(Route.Load.LOCAL),
                Route.of("GET", FEATURE, FeatureHandlers::show).role(Role.READ).load(Route.Load.LOCAL),
                Route.of("GET", "/v1/groups/{group}/deployments", FeatureHandlers::history)
                        .role(Role.READ)
                        .query("last")
                        .load(Route.Load.LOCAL));
    }

    static void checkName(Map<String, Object> arguments) {
        if (arguments.get("NAME") instanceof String name && !name.matches("\\w[\\w.-]*")) {
            throw new IllegalArgumentException(
                    "'" + name + "' is not the name of a feature: use its artifact ID, as in 'feature list'");
        }
    }

    private static ApiResponse list(ApiRequest request) {
        Features features = request.model(Features.class);
        FeatureSet installed = features.installed();
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("revision", installed.revision());
        facts.put(
                "features",
                installed.features().stream().map(FeatureHandlers::facts).toList());
        facts.put("problems", problems(features));
        return ApiResponse.of(facts);
    }

    private static ApiResponse show(ApiRequest request) {
        Features features = request.model(Features.class);
        String name = request.variable("feature");
        FeatureDefinition feature = features.installed()
                .get(name)
                .orElseThrow(() ->
                        new Problem(Problem.NOT_FOUND, "no-such-feature", "feature '" + name + "' is not installed"));
        Map<String, Object> facts = facts(feature);
        facts.put(
                "bundles",
                feature.bundles().stream().map(FeatureHandlers::facts).toList());
        facts.put("problems", problems(features));
        // Only operators may see the feature's document, because its configurations may contain passwords.
        if (request.caller().hasRole(Role.OPERATE)) {
            facts.put("document", feature.json());
        }
        return ApiResponse.of(facts);
    }

    private static ApiResponse history(ApiRequest request) {
        Features features = request.model(Features.class);
        List<Deployment> all = new ArrayList<>(features.history());
        features.current().ifPresent(all::add);
        long last = Math.max(0, request.query().number("last").orElse(LAST));
        return ApiResponse.of(Map.of(
                "deployments",
                all.stream()
                        .skip(Math.max(0, all.size() - last))
                        .map(FeatureHandlers::facts)
                        .toList()));
    }

    /** Returns the members that cannot run the group's features, each with its problem. */
    private static List<Map<String, String>> problems(Features features) {
        return features.members().stream()
                .filter(each -> !each.problem().isEmpty())
                .map(each -> Map.of("member", each.member().name(), "problem", each.problem()))
                .toList();
    }

    private static Map<String, Object> facts(FeatureDefinition feature) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", feature.name());
        facts.put("id", feature.id());
        facts.put("version", feature.version());
        facts.put("where", feature.where());
        facts.put("bundleCount", feature.bundles().size());
        return facts;
    }

    private static Map<String, Object> facts(BundleArtifact bundle) {
        return Map.of("id", bundle.id(), "sha256", bundle.sha256(), "sizeBytes", bundle.sizeBytes());
    }

    static Map<String, Object> facts(Deployment deployment) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("id", deployment.id());
        facts.put("time", deployment.time());
        facts.put("action", deployment.action());
        facts.put("feature", deployment.feature());
        facts.put("submitter", deployment.submitter());
        facts.put("dryRun", deployment.dryRun());
        facts.put("phase", deployment.phase());
        facts.put("transferredBytes", deployment.transferredBytes());
        facts.put("totalBytes", deployment.totalBytes());
        facts.put("succeeded", deployment.succeeded());
        facts.put("reason", deployment.reason());
        facts.put(
                "members",
                deployment.members().stream()
                        .map(each -> Map.of("member", each.member(), "step", each.step(), "problem", each.problem()))
                        .toList());
        return facts;
    }
}
