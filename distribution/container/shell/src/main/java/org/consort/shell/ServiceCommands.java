package org.consort.shell;

import java.util.List;
import org.apache.felix.service.command.CommandSession;
import org.consort.Group;
import org.consort.service.ServiceInfo;
import org.consort.service.Services;
import org.consort.spi.NameSuggestions;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** The command {@code consort:service}: the replicated services of a group. */
@Component(
        service = ServiceCommands.class,
        configurationPolicy = ConfigurationPolicy.IGNORE,
        property = {"osgi.command.scope=consort", "osgi.command.function=service"})
public final class ServiceCommands {

    static final String USAGE =
            "consort:service list|remove SERVICE [--force] [--group GROUP] [--wait SECONDS] [--json] [--watch]";
    private static final List<String> VERBS = List.of("list", "remove");

    private final GroupTracker groups = new GroupTracker();

    /** Called by Declarative Services. */
    @Activate
    public ServiceCommands() {}

    /** Adds a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(Group group) {
        groups.add(group);
    }

    /** Removes a group. */
    public void removeGroup(Group group) {
        groups.remove(group);
    }

    /** Shows the services of a group, the members that replicate them, and the reason if this node's object does not serve. Can remove one first. */
    public void service(CommandSession session, Object[] given) throws InterruptedException {
        Arguments arguments = new Arguments(USAGE, given);
        List<String> words = arguments.words(2);
        String verb = words.isEmpty() ? "list" : words.get(0);
        if (!VERBS.contains(verb)) {
            throw arguments.wrong("unknown subcommand '" + verb + "'; closest match: "
                    + NameSuggestions.to(verb, VERBS).get(0));
        }
        if (verb.equals("remove")) {
            remove(arguments, words);
        } else {
            arguments.words(1);
        }
        TextTable table = new TextTable("service", "replication", "replicas", "calls", "mismatches", "detail");
        services(arguments)
                .list()
                .values()
                .forEach(info -> table.row(
                        info.name(),
                        info.algorithm(),
                        info.replicas().stream().map(ServiceCommands::text).toList(),
                        info.calls(),
                        info.mismatches(),
                        info.detail().isEmpty() ? "-" : info.detail()));
        table.print(session.getConsole(), arguments.has("--json"));
    }

    private void remove(Arguments arguments, List<String> words) throws InterruptedException {
        if (words.size() < 2) {
            throw arguments.wrong("'remove' requires the name of a service");
        } else if (!arguments.has("--force")) {
            throw CommandFailure.unless("--force", "the state of '" + words.get(1) + "' would be lost");
        }
        try {
            Outcomes.done(arguments, services(arguments).remove(words.get(1)).thenApply(removed -> true));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
    }

    private static String text(ServiceInfo.Replica replica) {
        String name = replica.member().name();
        return replica.role() == ServiceInfo.Role.READY ? name : name + ":" + replica.role();
    }

    private Services services(Arguments arguments) {
        String name = arguments.option("--group", "");
        Group group = name.isEmpty() ? groups.only() : groups.named(name);
        try {
            return group.get(Services.class);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("group '" + group.name() + "' has no replicated services: " + e.getMessage());
        }
    }
}
