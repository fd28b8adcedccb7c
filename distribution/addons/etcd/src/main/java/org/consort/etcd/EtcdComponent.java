package org.consort.etcd;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Health;
import org.consort.internal.ClientConnection;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.TokenFile;
import org.consort.internal.osgi.ManagedConfiguration;
import org.consort.internal.osgi.OpenGroup;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.consort.internal.osgi.ReplaceableServer;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.Designate;
import org.slf4j.Logger;

/**
 * Runs an {@link EtcdServer} for the configuration {@code org.consort.etcd}. The server is restarted when the
 * container's set of groups changes. If an edit can't be used, the server keeps running with its previous settings.
 */
@Component(
        service = {},
        immediate = true,
        property = ProblemSource.SINGLE_CONFIGURATION,
        configurationPid = EtcdSettings.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = EtcdConfiguration.class)
public final class EtcdComponent {

    private static final Logger LOG = PlainTextLogger.of(EtcdComponent.class);

    private final BundleContext context;
    private final ConfigurationAdmin admin;
    private final List<Group> groups;
    private final ReplaceableServer port = new ReplaceableServer();
    private final GrpcLog grpcLog;
    private final ManagedConfiguration configuration;
    private final ServiceRegistration<ProblemSource> problems;
    private volatile Optional<EtcdServer> running = Optional.empty();

    /** Starts the server and opens its port, or reports why it can't. */
    @Activate
    public EtcdComponent(
            BundleContext context,
            @Reference ConfigurationAdmin admin,
            Map<String, Object> properties,
            @Reference(cardinality = ReferenceCardinality.AT_LEAST_ONE, policyOption = ReferencePolicyOption.GREEDY)
                    List<OpenGroup> open) {
        this.context = context;
        this.admin = admin;
        this.groups = open.stream().map(OpenGroup::group).toList();
        this.grpcLog = GrpcLog.redirect(
                text -> LOG.warn("etcd front end: gRPC reports: {}. Further reports are dropped for a minute", text));
        this.configuration =
                new ManagedConfiguration(context, properties, this::apply, ManagedConfiguration.logTo(LOG));
        this.problems = context.registerService(ProblemSource.class, this::problems, null);
        configuration.apply();
    }

    /** Restarts the server with new settings, or reports why they are not used. */
    @Modified
    public void update(Map<String, Object> properties) {
        configuration.update(properties);
    }

    private Optional<String> apply(Map<String, String> given) {
        Map<String, String> values = new HashMap<>(given);
        String name = Objects.requireNonNullElse(values.remove("group"), "main");
        EtcdSettings settings =
                EtcdSettings.of(values, Path.of(Objects.toString(context.getProperty("consort.home"), "")));
        Group group = groups.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        EtcdSettings.PID + ": this node is not in group '" + name + "': set 'group' to one of "
                                + groups.stream().map(Group::name).toList()));
        // A file of tokens that can't be used must not cost the running server its port.
        settings.credentials().ifPresent(file -> TokenFile.read(file, EtcdSettings.PID, LOG::error));
        running.ifPresent(server -> server.checkSuccessor(settings));
        port.apply(new ReplaceableServer.Version(given, settings.address(), () -> start(group, settings)));
        return Optional.empty();
    }

    private Closeable start(Group group, EtcdSettings settings) throws IOException {
        EtcdServer server =
                EtcdServer.start(group, settings, DefaultStack.apply(group, admin), ClientConnection::owners);
        running = Optional.of(server);
        return () -> {
            running = Optional.empty();
            server.close();
        };
    }

    private List<Health.Problem> problems() {
        Optional<EtcdServer> server = running;
        Stream<Health.Problem> failure = server.flatMap(EtcdServer::failure).stream()
                .map(why -> ProblemCode.COMPONENT_FAILED.of(
                        EtcdSettings.PID, "the etcd front end has failed, because " + why + ": restart this node"));
        Stream<Health.Problem> certificate = server.stream()
                .flatMap(each -> each.certificateConditions().stream())
                .map(condition -> ProblemCode.valueOf(condition.kind().name())
                        .of(EtcdSettings.PID, "at the etcd port, " + condition.message()));
        return Stream.concat(failure, certificate).toList();
    }

    /** Stops the etcd server, which closes its client port. */
    @Deactivate
    public void close() throws IOException {
        configuration.close();
        problems.unregister();
        port.close();
        grpcLog.close();
    }
}
