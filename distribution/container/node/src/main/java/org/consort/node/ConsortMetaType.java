package org.consort.node;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.MetaTypeProvider;
import org.osgi.service.metatype.ObjectClassDefinition;

/**
 * Describes the configuration of this node and its groups to tools such as the Felix web console. The choices for a
 * group are looked up in the container each time, so that protocols and transports of other vendors can be chosen like
 * Consort's own. The configured value is always among the choices, since a tool would silently replace it otherwise.
 */
@Component(
        service = MetaTypeProvider.class,
        configurationPolicy = ConfigurationPolicy.IGNORE,
        property = {"metatype.pid=" + ConsortMetaType.NODE, "metatype.factory.pid=" + ConsortMetaType.GROUP})
public final class ConsortMetaType implements MetaTypeProvider {

    static final String NODE = "org.consort.node";
    static final String GROUP = "org.consort.group";

    private static final Map<String, String> NAMES = Map.of(
            "ring", "Ring",
            "quorum", "Quorum (Raft)",
            "tcp", "TCP",
            "aeron", "UDP (Aeron)",
            "none", "None",
            "authenticated", "Authenticated",
            "encrypted", "Encrypted",
            "majority", "Majority of the last view",
            "last-survivor", "Last survivor: any remaining members",
            "static", "Static: majority of a configured set");

    private final BundleContext bundles;
    private final ConfigurationAdmin configurations;

    /** Called by Declarative Services when a tool requests the service. */
    @Activate
    public ConsortMetaType(BundleContext bundles, @Reference ConfigurationAdmin configurations) {
        this.bundles = bundles;
        this.configurations = configurations;
    }

    /**
     * Returns the form for a configuration.
     *
     * @throws IllegalArgumentException if the PID is neither that of the node nor that of a group
     */
    @Override
    public ObjectClassDefinition getObjectClassDefinition(String pid, @Nullable String locale) {
        return switch (pid) {
            case NODE -> node();
            case GROUP -> group();
            default -> throw new IllegalArgumentException("the host has no configuration '" + pid + "'");
        };
    }

    @Override
    public String @Nullable [] getLocales() {
        return null;
    }

    private static ObjectClassForm node() {
        return new ObjectClassForm(
                NODE,
                "Consort node",
                "This container's identity in its groups. A change needs a restart if it holds the state of a group.",
                List.of(AttributeForm.text(
                        "name", "Name", "Must be unique among the nodes of a group; letters, digits, '.', '_', '-'")),
                List.of(
                        AttributeForm.list(
                                "properties",
                                "Properties",
                                "Properties that this node publishes in every view, as key=value; predicates select"
                                        + " members by them"),
                        AttributeForm.text(
                                "data",
                                "Data directory",
                                "Where the node keeps its files. Leave it empty in Consort's own container")));
    }

    private ObjectClassForm group() {
        return new ObjectClassForm(
                GROUP,
                "Consort group",
                "Protocol and transport apply to the whole group: a change is proposed to all"
                        + " members while the group runs. This form does not show changes from other members. All other"
                        + " settings apply to this node: a change makes it rejoin, and persists only if it is also made"
                        + " in the group's file in etc/.",
                List.of(
                        AttributeForm.text("name", "Name", "Name of the group; letters, digits, '.', '_', '-'"),
                        // Makes the web console list groups by name; it doesn't show this as a field.
                        AttributeForm.choice("webconsole.configurationFactory.nameHint", "", "", Map.of("{name}", "")),
                        AttributeForm.choice(
                                "protocol",
                                "Protocol",
                                "How members agree on one order. Ring: each message crosses each link once,"
                                        + " for the highest throughput. Quorum: a majority is enough, so slow members do"
                                        + " not delay the others",
                                choices("protocol", "", installed(ProtocolFactory.class, "consort.protocol"))),
                        AttributeForm.choice(
                                "transport",
                                "Transport",
                                "The transport that sends frames. It must be open on every member",
                                choices("transport", "", installed(Transport.class, "consort.transport.name"))),
                        AttributeForm.choice(
                                "security",
                                "Security",
                                "How this node's links are protected. A running group needs a transition, and all levels except 'None' need a secret"
                                        + " on every member: see docs/operations/security-levels.md",
                                choices("security", "", Stream.of("none", "authenticated", "encrypted"))),
                        AttributeForm.choice(
                                "policy",
                                "Policy",
                                "Which members may form the next view. The bootstrap node's setting applies",
                                choices("policy", "majority", Stream.of("last-survivor", "static")))),
                List.of(
                        AttributeForm.list(
                                "seeds",
                                "Seeds",
                                "Where to look for the group. The first seed bootstraps it if it does not exist"),
                        AttributeForm.list("abstractions", "Models", "Models of the group; empty for all installed")));
    }

    /**
     * Returns the choices for a setting: the default, followed by the installed and the configured values. Protocol and
     * transport have an empty default, because a form saves its defaults, which would count as edits of the stack.
     */
    private Map<String, String> choices(String key, String byDefault, Stream<String> present) {
        Map<String, String> choices = new LinkedHashMap<>();
        Stream.of(Stream.of(byDefault), present.sorted(), configured(key).sorted())
                .flatMap(each -> each)
                .forEach(value -> choices.put(value, value.isEmpty() ? "Not set" : NAMES.getOrDefault(value, value)));
        return choices;
    }

    private Stream<String> installed(Class<?> service, String property) {
        try {
            ServiceReference<?> @Nullable [] found = bundles.getAllServiceReferences(service.getName(), null);
            return found == null
                    ? Stream.empty()
                    : Stream.of(found)
                            .map(each -> each.getProperty(property))
                            .filter(String.class::isInstance)
                            .map(String.class::cast);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("no filter was given", e);
        }
    }

    private Stream<String> configured(String key) {
        try {
            Configuration @Nullable [] groups = configurations.listConfigurations("(service.factoryPid=" + GROUP + ")");
            return groups == null
                    ? Stream.empty()
                    : Stream.of(groups)
                            .map(each -> each.getProperties().get(key))
                            .filter(String.class::isInstance)
                            .map(value -> ((String) value).trim())
                            .filter(value -> !value.isEmpty());
        } catch (IOException | InvalidSyntaxException e) {
            throw new IllegalStateException("the group configurations can't be read: " + e.getMessage(), e);
        }
    }
}
