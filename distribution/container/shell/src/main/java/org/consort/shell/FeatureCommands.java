package org.consort.shell;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.consort.Group;
import org.consort.feature.Deployment;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureReader;
import org.consort.feature.Features;
import org.consort.spi.NameSuggestions;
import org.consort.spi.feature.DeploymentProgress;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** The command {@code consort:feature}: deploys features to a group, and shows them. */
@Component(
        service = FeatureCommands.class,
        configurationPolicy = ConfigurationPolicy.IGNORE,
        property = {"osgi.command.scope=consort", "osgi.command.function=feature"})
public final class FeatureCommands {

    static final String USAGE = "consort:feature install FILE|update FILE|remove NAME|list|show NAME|history"
            + " [--where CONDITION] [--dry-run] [--timeout SECONDS] [--repository URL] [--last N]"
            + " [--group GROUP] [--json] [--watch]";
    private static final List<String> VERBS = List.of("install", "update", "remove", "list", "show", "history");
    private static final int LAST = 20;

    private final GroupTracker groups = new GroupTracker();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable FeatureReader reader;

    /** Called by Declarative Services. */
    @Activate
    public FeatureCommands() {}

    /** Adds a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(Group group) {
        groups.add(group);
    }

    /** Removes a group. */
    public void removeGroup(Group group) {
        groups.remove(group);
    }

    /** Installs, updates, removes and shows features. */
    public void feature(CommandSession session, Object[] given) throws InterruptedException {
        Arguments arguments = new Arguments(USAGE, given);
        List<String> words = arguments.words(2);
        String verb = words.isEmpty() ? "list" : words.get(0);
        if (!VERBS.contains(verb)) {
            throw arguments.wrong("unknown subcommand '" + verb + "'; closest match: "
                    + NameSuggestions.to(verb, VERBS).get(0));
        }
        Features features = features(arguments);
        FeatureTables tables = new FeatureTables(features, session.getConsole(), arguments.has("--json"));
        Request request = new Request(session, arguments, features);
        try {
            switch (verb) {
                case "install" -> request.deploy(FeatureChange.install(request.read(reader())));
                case "update" -> request.deploy(FeatureChange.update(request.read(reader())));
                case "remove" -> request.deploy(FeatureChange.remove(request.operand("NAME")));
                case "show" -> tables.show(request.operand("NAME"));
                case "history" -> {
                    arguments.words(1);
                    tables.history(arguments.number("--last", LAST));
                }
                default -> {
                    arguments.words(1);
                    tables.list();
                }
            }
        } catch (IllegalArgumentException | IOException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
    }

    private Features features(Arguments arguments) {
        String name = arguments.option("--group", "");
        Group group = name.isEmpty() ? groups.only() : groups.named(name);
        try {
            return group.get(Features.class);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("group '" + group.name() + "' has no features: " + e.getMessage());
        }
    }

    private FeatureReader reader() {
        return Optional.ofNullable(reader)
                .orElseThrow(() -> new CommandFailure(
                        "this node can't read features, because its deployer is not running; 'status' shows why"));
    }

    /** A command, and the features that it is for. */
    private record Request(CommandSession session, Arguments arguments, Features features) {

        String operand(String name) {
            List<String> words = arguments.words(2);
            if (words.size() < 2) {
                throw arguments.wrong(name + " is missing");
            }
            return words.get(1);
        }

        FeatureArchive read(FeatureReader reader) throws IOException {
            Path directory = session.currentDir();
            List<URI> repositories = arguments.all("--repository").stream()
                    .flatMap(each -> Stream.of(each.strip().split("\\s*,\\s*")))
                    .map(each -> each.matches("\\w+:/.*")
                            ? URI.create(each)
                            : directory.resolve(each).toUri())
                    .toList();
            return reader.read(directory.resolve(operand("FILE")), repositories, this::progress);
        }

        void deploy(FeatureChange change) throws InterruptedException {
            DeploymentProgress progress = new DeploymentProgress(features, withOptions(change), this::progress);
            PrintStream out = session.getConsole();
            while (!progress.follow(Duration.ofSeconds(10))) {
                if (out.checkError()) {
                    throw new CommandFailure("the deployment continues; 'feature history' shows its result");
                }
            }
            Deployment ended = Outcomes.done(arguments, progress.result()).value();
            if (arguments.has("--json")) {
                out.println(Json.of(FeatureTables.facts(ended)));
            }
            if (!ended.succeeded()) {
                throw new CommandFailure(DeploymentProgress.summary(ended));
            }
            progress(DeploymentProgress.summary(ended));
        }

        private FeatureChange withOptions(FeatureChange plain) {
            FeatureChange change = plain.timeout(Duration.ofSeconds(
                    arguments.number("--timeout", (int) plain.timeout().toSeconds())));
            if (arguments.has("--where")) {
                change = change.where(arguments.option("--where", ""));
            }
            return arguments.has("--dry-run") ? change.dryRun() : change;
        }

        private void progress(String line) {
            if (!arguments.has("--json")) {
                session.getConsole().println(line);
            }
        }
    }
}
