package org.consort.commands;

import java.util.List;
import java.util.Optional;
import org.consort.Receipt;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.Transaction;
import org.consort.internal.NameSuggestions;

/** Parses the JSON representation of a database transaction. */
final class TransactionJson {

    private static final List<String> VERBS =
            List.of("ifRevision", "ifAbsent", "ifValue", "put", "delete", "deletePrefix", "add", "get");
    private static final List<String> FIELDS = List.of(
            "do", "table", "key", "keyBase64", "text", "base64", "revision", "timeToLiveMillis", "delta", "least");

    private TransactionJson() {}

    static Transaction transaction(JsonFields fields) {
        Transaction.Builder transaction = Transaction.builder();
        fields.objects("steps", FIELDS).forEach(step -> addStep(step, transaction));
        if (fields.has("lock")) {
            LockHandle grant = grant(fields.number("lock"), fields.text("token"));
            if (fields.flag("unlock")) {
                transaction.withLockThenUnlock(grant);
            } else {
                transaction.withLock(grant);
            }
        }
        return transaction.build();
    }

    private static void addStep(JsonFields step, Transaction.Builder to) {
        String table = step.text("table");
        Key key = key(step);
        String verb = step.text("do");
        switch (verb) {
            case "ifRevision" -> to.ifRevision(table, key, step.number("revision"));
            case "ifAbsent" -> to.ifAbsent(table, key);
            case "ifValue" -> to.ifValue(table, key, step.bytes());
            case "put" ->
                step.millis("timeToLiveMillis")
                        .ifPresentOrElse(
                                time -> to.put(table, key, step.bytes(), time), () -> to.put(table, key, step.bytes()));
            case "delete" -> to.delete(table, key);
            case "deletePrefix" -> to.delete(table, KeyRange.prefix(key));
            case "add" ->
                to.add(table, key, step.number("delta"), step.numberIf("least").orElse(Long.MIN_VALUE));
            case "get" -> to.get(table, key);
            default ->
                throw step.wrong(
                        "do",
                        "has the unknown value '" + verb + "'; closest match: '"
                                + NameSuggestions.to(verb, VERBS).get(0) + "'");
        }
    }

    static Key key(JsonFields fields) {
        if (fields.has("key") == fields.has("keyBase64")) {
            throw fields.wrong("key", "or 'keyBase64' is required, but not both");
        }
        return fields.textIf("key").map(Key::of).orElseGet(() -> Key.of(fields.decoded("keyBase64")));
    }

    /** Returns the handle of a granted lock, given its number and its fencing token. */
    static LockHandle grant(long lock, String token) {
        Optional<Receipt> read = GroupJson.readReceipt(token);
        return new LockHandle(
                lock,
                read.orElseThrow(() -> Query.wrong(
                        "token",
                        "is '" + token + "', but must be two numbers with a colon, as the lock's response has it")));
    }
}
