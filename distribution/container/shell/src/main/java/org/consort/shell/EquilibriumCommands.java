package org.consort.shell;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.felix.service.command.CommandSession;
import org.consort.ConsortException;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementInfo;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.FrozenValue;
import org.consort.spi.NameSuggestions;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** The command {@code consort:equilibrium}: agreements of a group's members outside the log. */
@Component(
        service = EquilibriumCommands.class,
        configurationPolicy = ConfigurationPolicy.IGNORE,
        property = {"osgi.command.scope=consort", "osgi.command.function=equilibrium"})
public final class EquilibriumCommands {

    static final String USAGE =
            "consort:equilibrium list|open NAME join/midpoint/average/own:FUNCTION|propose NAME VALUE|view NAME|freeze NAME|"
                    + "drop NAME [--epsilon NUMBER] [--force] [--group GROUP] [--wait SECONDS] [--json] [--watch]";
    private static final List<String> VERBS = List.of("list", "open", "propose", "view", "freeze", "drop");
    private static final int MOST_WORDS = 3;

    private final GroupTracker groups = new GroupTracker();

    /** Called by Declarative Services. */
    @Activate
    public EquilibriumCommands() {}

    /** Adds a group. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addGroup(Group group) {
        groups.add(group);
    }

    /** Removes a group. */
    public void removeGroup(Group group) {
        groups.remove(group);
    }

    /** Shows agreements and takes part in them. */
    public void equilibrium(CommandSession session, Object[] given) throws InterruptedException {
        Arguments arguments = new Arguments(USAGE, given);
        List<String> words = arguments.words(MOST_WORDS);
        String verb = words.isEmpty() ? "list" : words.get(0);
        EquilibriumRequest asked = new EquilibriumRequest(arguments, words, equilibrium(arguments));
        TextTable table;
        try {
            table = table(verb, asked);
        } catch (ConsortException e) {
            throw new CommandFailure(e.detail());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
        table.print(session.getConsole(), arguments.has("--json"));
    }

    private static TextTable table(String verb, EquilibriumRequest asked) throws InterruptedException {
        Equilibrium equilibrium = asked.equilibrium();
        return switch (verb) {
            case "list" -> list(equilibrium.agreements().values());
            case "view" -> list(List.of(asked.agreement()));
            case "open" -> index(asked, asked.answer(equilibrium.open(asked.word(1), asked.kind())));
            case "drop" ->
                index(asked, asked.answer(asked.confirmed().equilibrium().drop(asked.word(1))));
            case "freeze" -> freeze(asked, asked.agreement().kind());
            case "propose" -> {
                asked.propose();
                yield new TextTable("agreement", "proposed").row(asked.word(1), asked.word(2));
            }
            default ->
                throw asked.arguments()
                        .wrong("unknown subcommand '" + verb + "'; closest match: "
                                + NameSuggestions.to(verb, VERBS).get(0));
        };
    }

    private static TextTable list(Collection<AgreementInfo> agreements) {
        TextTable table = new TextTable(
                "agreement", "kind", "value", "spread", "contributors", "version", "settled", "frozen", "detail");
        for (AgreementInfo info : agreements) {
            Optional<? extends AgreementStatus<?>> now = info.status();
            table.row(
                    info.name(),
                    info.kind(),
                    now.<Object>map(AgreementStatus::value).orElse("-"),
                    now.<Object>map(AgreementStatus::spread).orElse("-"),
                    now.<Object>map(AgreementStatus::contributors).orElse(0),
                    now.map(standing -> Long.toHexString(standing.version())).orElse("-"),
                    now.flatMap(AgreementStatus::settled)
                            .<Object>map(String::valueOf)
                            .orElse("no"),
                    info.frozen().<Object>map(FrozenValue::value).orElse("-"),
                    info.detail());
        }
        return table;
    }

    private static TextTable index(EquilibriumRequest asked, Outcome.Done<Long> done) {
        return new TextTable("agreement", "index").row(asked.word(1), done.value());
    }

    private static <T> TextTable freeze(EquilibriumRequest asked, AgreementKind<T> kind) throws InterruptedException {
        Outcome.Done<T> frozen = asked.answer(asked.equilibrium().freeze(asked.word(1), kind));
        return new TextTable("agreement", "value", "receipt").row(asked.word(1), frozen.value(), frozen.receipt());
    }

    private Equilibrium equilibrium(Arguments arguments) {
        String name = arguments.option("--group", "");
        Group group = name.isEmpty() ? groups.only() : groups.named(name);
        try {
            return group.get(Equilibrium.class);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("group '" + group.name() + "' has no equilibrium agreement: " + e.getMessage());
        }
    }
}
