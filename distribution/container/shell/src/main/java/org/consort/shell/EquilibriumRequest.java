package org.consort.shell;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementInfo;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.consort.spi.NameSuggestions;

/** A command and the agreements that it is for. */
record EquilibriumRequest(Arguments arguments, List<String> words, Equilibrium equilibrium) {

    private static final List<String> KINDS = List.of("join", "midpoint", "average");
    private static final String EPSILON = "0.001";

    String word(int at) {
        if (words.size() <= at) {
            throw arguments.wrong("'" + words.get(0) + "' requires more arguments");
        }
        return words.get(at);
    }

    /** The agreement that the command names. */
    AgreementInfo agreement() {
        Map<String, AgreementInfo> all = equilibrium.agreements();
        AgreementInfo info = all.get(word(1));
        if (info == null) {
            throw new CommandFailure("no agreement '" + word(1) + "'; "
                    + (all.isEmpty()
                            ? "'consort:equilibrium open NAME KIND' opens one"
                            : "closest match: "
                                    + NameSuggestions.to(word(1), all.keySet()).get(0)));
        }
        return info;
    }

    /** The kind of agreement to open. */
    AgreementKind<?> kind() {
        String name = word(2);
        if (name.startsWith("own:")) {
            return new CustomKind(name.substring("own:".length()), epsilon());
        }
        return switch (name) {
            case "join" -> new MaxMap();
            case "midpoint" -> new Midpoint(epsilon());
            case "average" -> new Average(epsilon());
            default ->
                throw arguments.wrong("unknown kind '" + name + "'; closest match: "
                        + NameSuggestions.to(name, KINDS).get(0));
        };
    }

    private double epsilon() {
        return number(arguments.option("--epsilon", EPSILON));
    }

    private double number(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw arguments.wrong("'" + text + "' is not a number");
        }
    }

    /** Proposes the value that the user typed: a number, or {@code NAME=NUMBER}, for which {@code NAME} alone means {@code NAME=1}. */
    void propose() {
        AgreementInfo info = agreement();
        String text = word(2);
        if (info.kind() instanceof MaxMap join) {
            int at = text.lastIndexOf('=');
            Map<String, Long> mark =
                    at < 0 ? Map.of(text, 1L) : Map.of(text.substring(0, at), whole(text.substring(at + 1)));
            equilibrium.propose(info.name(), join, mark);
        } else {
            equilibrium.propose(info.name(), ofNumbers(info.kind()), number(text));
        }
    }

    private long whole(String text) {
        try {
            return Long.decode(text);
        } catch (NumberFormatException e) {
            throw arguments.wrong("'" + text + "' is not an integer");
        }
    }

    /** All kinds but {@code join} agree on numbers. */
    @SuppressWarnings("unchecked")
    private static AgreementKind<Double> ofNumbers(AgreementKind<?> kind) {
        return (AgreementKind<Double>) kind;
    }

    EquilibriumRequest confirmed() {
        if (!arguments.has("--force")) {
            throw CommandFailure.unless("--force", "all proposed and frozen values of '" + word(1) + "' would be lost");
        }
        return this;
    }

    <T> Outcome.Done<T> answer(CompletableFuture<T> future) throws InterruptedException {
        return Outcomes.done(arguments, future);
    }
}
