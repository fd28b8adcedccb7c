package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.RejectedException;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementInfo;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.Midpoint;
import org.consort.testkit.abstraction.UpdatableApi;
import org.junit.jupiter.api.Test;

class EquilibriumRequestTest {

    private static final AgreementInfo LOAD =
            new AgreementInfo("load", 7, new Average(0.1), Optional.empty(), Optional.empty(), "");
    private static final Equilibrium EQUILIBRIUM =
            UpdatableApi.detached(Equilibrium.class, Map.of("agreements", Map.of("load", LOAD)));

    @Test
    void kinds_are_read_as_people_write_them() {
        assertEquals(
                new Midpoint(0.5),
                asked("open", "x", "midpoint", "--epsilon", "0.5").kind());
        assertEquals(new Average(0.001), asked("open", "x", "average").kind());
        assertEquals(
                new CustomKind("thirds", 0.001),
                asked("open", "x", "own:thirds").kind());
        assertEquals(LOAD, asked("view", "load").agreement());
    }

    @Test
    void wrong_words_are_answered_with_what_would_be_right() {
        says("closest match: midpoint", () -> asked("open", "x", "midpiont").kind());
        says(
                "use a positive number",
                () -> asked("open", "x", "average", "--epsilon", "-1").kind());
        says(
                "no agreement 'laod'; closest match: load",
                () -> asked("view", "laod").agreement());
        says("'much' is not a number", () -> asked("propose", "load", "much").propose());
        says("requires more arguments", () -> asked("propose", "load").propose());
        says("--force", () -> asked("drop", "load").confirmed());
    }

    @Test
    void anything_but_an_answer_is_told() {
        says("the model is being updated", () -> asked("propose", "load", "1").propose());
        says("not executed: BUSY", () -> asked("list").answer(EQUILIBRIUM.drop("load")));
        says(
                "rejected, nothing was changed: NOT_SETTLED",
                () -> asked("list")
                        .answer(CompletableFuture.failedFuture(
                                new RejectedException(AgreementError.NOT_SETTLED, "still moving"))));
        says("timed out", () -> asked("list", "--wait", "0").answer(new CompletableFuture<>()));
    }

    private static EquilibriumRequest asked(String... words) {
        Arguments arguments = new Arguments(EquilibriumCommands.USAGE, words);
        return new EquilibriumRequest(arguments, arguments.words(3), EQUILIBRIUM);
    }

    private static void says(String part, org.junit.jupiter.api.function.Executable asks) {
        RuntimeException failure = assertThrows(RuntimeException.class, asks);
        String text = failure instanceof CommandFailure told ? told.text() : String.valueOf(failure.getMessage());
        assertTrue(text.contains(part), text);
    }
}
