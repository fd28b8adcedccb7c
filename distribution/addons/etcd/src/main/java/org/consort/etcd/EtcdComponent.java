package org.consort.etcd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consort.Group;
import org.consort.Health;
import org.consort.internal.ClientConnection;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ConfigurationVersion;
import org.consort.internal.osgi.OpenGroup;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.Designate;
import org.slf4j.Logger;

/**
 * Runs an {@link EtcdServer} for the configuration {@code org.consort.etcd}. The server is restarted when the
 * container's set of groups changes.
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

    private final EtcdServer server;
    private final GrpcLog grpcLog;
    private final ServiceRegistration<ProblemSource> problems;

    /** Starts the server and opens its port. If that fails, the {@code status} command reports the failure. */
    @Activate
    public EtcdComponent(
            BundleContext context,
            @Reference ConfigurationAdmin admin,
            Map<String, Object> configuration,
            @Reference(cardinality = ReferenceCardinality.AT_LEAST_ONE, policyOption = ReferencePolicyOption.GREEDY)
                    List<OpenGroup> open)
            throws IOException, InvalidSyntaxException {
        Map<String, String> values = new HashMap<>(ConfigurationVersion.checkedSettings(context, configuration));
        String name = Objects.requireNonNullElse(values.remove("group"), "main");
        EtcdSettings settings =
                EtcdSettings.of(values, Path.of(Objects.toString(context.getProperty("consort.home"), "")));
        List<Group> groups = open.stream().map(OpenGroup::group).toList();
        Group group = groups.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        EtcdSettings.PID + ": this node is not in group '" + name + "': set 'group' to one of "
                                + groups.stream().map(Group::name).toList()));
        this.server = EtcdServer.start(group, settings, DefaultStack.apply(group, admin), ClientConnection::own);
        this.grpcLog = GrpcLog.redirect(
                text -> LOG.warn("etcd front end: gRPC reports: {}. Further reports are dropped for a minute", text));
        this.problems = context.registerService(ProblemSource.class, () -> problems(settings), null);
    }

    private static List<Health.Problem> problems(EtcdSettings settings) {
        return settings.tls().stream()
                .flatMap(files -> files.conditions().stream())
                .map(condition -> ProblemCode.valueOf(condition.kind().name())
                        .of(EtcdSettings.PID, "at the etcd port, " + condition.message()))
                .toList();
    }

    /** Stops the etcd server, which closes its client port. */
    @Deactivate
    public void close() {
        problems.unregister();
        server.close();
        grpcLog.close();
    }
}
