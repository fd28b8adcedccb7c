package org.consort.objects;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;

/**
 * Sends the messages of topics through a {@link Pipeline}. They can't share a transaction as the writes of a
 * {@link WriteBatch} do, because subscribers see only the last value that a transaction writes to a row.
 */
final class MessageBatch {

    /** The maximum number of messages in progress, so that they leave room for the requests of other callers. */
    static final int LIMIT = 1024;

    private MessageBatch() {}

    /** Sends at least the first message, and returns the outcomes of those that must not be sent again. */
    static List<Outcome<Optional<Row>>> send(Table table, List<WriteBatch.Write> messages) {
        return commit(table, messages).stream()
                .map(outcome -> outcome.map(result -> Optional.<Row>empty()))
                .toList();
    }

    private static List<Outcome<CommitResult>> commit(Table table, List<WriteBatch.Write> messages) {
        Deadline deadline = Deadline.forRequest();
        if (messages.size() > 1 && isKnownToExist(table)) {
            List<Outcome<CommitResult>> outcomes = Pipeline.send(
                    messages.stream().map(message -> start(table, message)).iterator(),
                    answer -> table.session().outcome(answer, deadline),
                    outcome -> outcome.isRejected(DatabaseError.NO_SUCH_TABLE)
                            || outcome instanceof Outcome.NotExecuted
                                    && table.session().isTransient(outcome));
            if (!outcomes.isEmpty()) {
                return outcomes;
            }
        }
        // A single message waits for room, and creates the table.
        try {
            WriteBatch.Write first = messages.get(0);
            return List.of(table.fencedOnlyBy(first.fence()).submit(transaction(first), deadline));
        } catch (ConsortException e) {
            return List.of(e.outcome());
        }
    }

    /** Without this check, another member could create the table between two messages, and the first would fail. */
    private static boolean isKnownToExist(Table table) {
        try {
            return table.database().count(table.name(), KeyRange.all()) > 0;
        } catch (ConsortException hasNoReplica) {
            return false;
        }
    }

    private static CompletableFuture<Outcome<CommitResult>> start(Table table, WriteBatch.Write message) {
        try {
            message.fence().check();
            return Outcome.of(table.database().submit(message.fence().guard(transaction(message))));
        } catch (ConsortException e) {
            return CompletableFuture.completedFuture(e.outcome());
        }
    }

    private static Transaction transaction(WriteBatch.Write message) {
        return new Transaction(message.steps(), Optional.empty(), false);
    }
}
