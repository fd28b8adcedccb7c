package org.consort.objects;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consort.Outcome;

/**
 * Keeps many requests in progress, so that those which take effect do so in order. The group executes a member's
 * requests in the order of their submission, so only a retry could break that order. A refused request may therefore be
 * sent again only if no later one can have been executed.
 */
final class Pipeline {

    private Pipeline() {}

    /**
     * Sends requests until one is refused at once, and returns the outcomes of the first ones. The others have had no
     * effect, and may be sent again.
     *
     * @param requests sends a request each time that it is advanced
     * @param await waits for the outcome of a request
     * @param isRefused whether a request had no effect, and could succeed later
     */
    static <T> List<Outcome<T>> send(
            Iterator<CompletableFuture<Outcome<T>>> requests,
            Function<CompletableFuture<Outcome<T>>, Outcome<T>> await,
            Predicate<Outcome<T>> isRefused) {
        List<CompletableFuture<Outcome<T>>> answers = new ArrayList<>();
        while (requests.hasNext()) {
            CompletableFuture<Outcome<T>> answer = requests.next();
            if (answer.isDone() && isRefused.test(await.apply(answer))) {
                break;
            }
            answers.add(answer);
        }
        // Waiting for the last answer first also wakes this thread only once.
        int end = answers.size();
        while (end > 0 && isRefused.test(await.apply(answers.get(end - 1)))) {
            end--;
        }
        return answers.subList(0, end).stream().map(await).toList();
    }
}
