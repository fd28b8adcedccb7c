package org.consort.features.commands;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.commands.Command;
import org.consort.commands.Conversation;
import org.consort.commands.Endpoint;
import org.consort.commands.Outcomes;
import org.consort.commands.Problem;
import org.consort.commands.ProgressResponse;
import org.consort.commands.Refusals;
import org.consort.commands.Route;
import org.consort.feature.Deployment;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureError;
import org.consort.feature.FeatureReader;
import org.consort.spi.feature.DeploymentProgress;

/**
 * Handles the requests that install, update and remove features. A request occupies a thread and keeps its jars in
 * memory until the deployment has ended. Therefore only requests from operators are accepted, and only one at a time
 * for each group.
 */
final class DeploymentHandlers {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** After this many polls, an empty progress line is sent to keep the client and any proxy from timing out. */
    private static final int POLLS_PER_HEARTBEAT = 10;

    private static final String ADVICE = "if the deployment has begun, 'feature history' shows its result";
    private static final List<String> FLAG = List.of("false", "true");

    /** The names of the groups for which a deployment request is in progress. */
    private final Set<String> busy = ConcurrentHashMap.newKeySet();

    private final Supplier<Optional<FeatureReader>> reader;

    /**
     * Creates the handlers.
     *
     * @param reader supplies the feature reader, or an empty result while the deployer is not running
     */
    DeploymentHandlers(Supplier<Optional<FeatureReader>> reader) {
        this.reader = reader;
    }

    /** Builds the change that a request asks for, and reports any downloads. */
    private interface ChangeSource {
        FeatureChange change(Consumer<String> progress);
    }

    static List<Command> commands() {
        String upload = " FILE [--where CONDITION] [--repository URL]... [--dry-run] [--timeout DURATION]";
        String query = "?progress=true&dryRun=true{--dry-run}&timeoutMillis={--timeout}";
        return List.of(
                new Command(
                                "feature install" + upload,
                                "Install a feature on all members or on none",
                                "POST ~/features" + query + "&where={--where}")
                        .sentBy(DeploymentHandlers::sendFeature)
                        .prints("= summary")
                        .succeedsIf("succeeded", true)
                        .example("shop.json --where role=worker --timeout 2m"),
                new Command(
                                "feature update" + upload,
                                "Update a feature",
                                "POST ~/features" + query + "&where={--where}&action=update")
                        .sentBy(DeploymentHandlers::sendFeature)
                        .prints("= summary")
                        .succeedsIf("succeeded", true),
                new Command(
                                "feature remove NAME [--dry-run] [--timeout DURATION]",
                                "Remove a feature",
                                "DELETE ~/features/{NAME}" + query)
                        .before(FeatureHandlers::checkName)
                        .sentBy((conversation, request) -> conversation.send(request, ADVICE))
                        .prints("= summary")
                        .succeedsIf("succeeded", true));
    }

    /**
     * Sends the request to install or update a feature. In the container's shell, the deployer reads the feature's
     * files directly. Otherwise the files are packed into a ZIP file and uploaded.
     */
    private static String sendFeature(Conversation conversation, Endpoint.Request plain) throws IOException {
        List<?> repositories = (List<?>) conversation.values().getOrDefault("--repository", List.of());
        FeatureZip feature = new FeatureZip(
                conversation.directory(),
                String.valueOf(conversation.values().get("FILE")),
                repositories.stream().map(String::valueOf).toList(),
                conversation.progress());
        Endpoint.Request request = conversation.node().isInContainer()
                ? plain.withAttachment(feature)
                : new Endpoint.Request(plain.method(), plain.target(), Optional.of(feature.bytes()), plain.timeout());
        return conversation.send(request, ADVICE);
    }

    List<Route> routes() {
        return List.of(
                Route.of("POST", FeatureHandlers.FEATURES, this::upload)
                        .query("action", "where", "dryRun", "timeoutMillis", "progress")
                        .load(Route.Load.UPLOAD),
                Route.of("DELETE", FeatureHandlers.FEATURE, this::remove)
                        .query("dryRun", "timeoutMillis", "progress")
                        .load(Route.Load.UPLOAD));
    }

    private ApiResponse upload(ApiRequest request) throws InterruptedException {
        ClientDeployer deployer = new ClientDeployer(request);
        boolean isUpdate =
                request.choice("action", List.of("install", "update")).equals("update");
        return respond(request, deployer, progress -> {
            FeatureArchive archive = deployer.read(requireReader(), progress);
            return isUpdate ? FeatureChange.update(archive) : FeatureChange.install(archive);
        });
    }

    private FeatureReader requireReader() {
        return reader.get()
                .orElseThrow(() -> new Problem(
                                Problem.UNAVAILABLE,
                                "no-deployer",
                                "this node can't read features, because its deployer is not running; 'consort status' shows why")
                        .later());
    }

    private ApiResponse remove(ApiRequest request) throws InterruptedException {
        ClientDeployer deployer = new ClientDeployer(request);
        return respond(request, deployer, progress -> FeatureChange.remove(request.variable("feature")));
    }

    private ApiResponse respond(ApiRequest request, ClientDeployer deployer, ChangeSource source)
            throws InterruptedException {

        return ProgressResponse.of(request, lines -> deploy(request, deployer, source, lines));
    }

    private Map<String, Object> deploy(
            ApiRequest request, ClientDeployer deployer, ChangeSource source, Consumer<String> lines)
            throws InterruptedException {
        String group = request.group().name();
        if (!busy.add(group)) {
            throw Refusals.refused(
                    FeatureError.IN_PROGRESS.name(), "another deployment is in progress. Try again when it has ended");
        }
        try {
            FeatureChange change = request.call(() -> withOptions(source.change(lines), request));
            request.caller()
                    .audit("action=" + change.action() + " feature="
                            + change.archive()
                                    .map(archive -> archive.definition().id())
                                    .orElse(change.name()) + " dry-run="
                            + change.isDryRun());
            DeploymentProgress progress = deployer.start(change, lines);
            for (int polls = 1; !progress.follow(POLL_INTERVAL); polls++) {
                if (request.caller().isAbandoned()) {
                    throw abandoned();
                }
                if (polls % POLLS_PER_HEARTBEAT == 0) {
                    lines.accept("");
                }
            }
            Deployment ended = Outcomes.done(request, progress::result).value();
            request.caller().audit("deployment=" + ended.id() + " result=" + ended.phase());
            Map<String, Object> facts = FeatureHandlers.facts(ended);
            facts.put("summary", DeploymentProgress.summary(ended));
            return facts;
        } finally {
            busy.remove(group);
        }
    }

    private static FeatureChange withOptions(FeatureChange plain, ApiRequest request) {
        Optional<Duration> timeout = request.query().number("timeoutMillis").map(Duration::ofMillis);
        FeatureChange timed = timeout.map(plain::timeout).orElse(plain);
        FeatureChange change = request.query().text("where").map(timed::where).orElse(timed);
        return request.choice("dryRun", FLAG).equals("true") ? change.dryRun() : change;
    }

    private static Problem abandoned() {
        return Refusals.unknown(
                "the server is stopping, or the client has disconnected. 'consort feature history' shows the result");
    }
}
