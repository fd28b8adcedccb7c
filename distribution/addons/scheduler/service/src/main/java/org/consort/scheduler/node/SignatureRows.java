package org.consort.scheduler.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.consort.scheduler.node.JobTable.SUBMISSIONS;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.database.TransactionContext;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.spi.ByteWriter;

/**
 * Stores the {@linkplain org.consort.GroupSpi#sign signatures} of the rows that hold the digest of a job or of an
 * archive. The signatures prove that a node with one of the group's secrets has written the digest. A row's recorded
 * writer cannot prove that, because an attacker can forge the whole state of a group that accepts the security level
 * {@code none}. The signatures are kept in a separate row, so that any member can renew them. Thread-safe.
 */
final class SignatureRows {

    private static final String SUFFIX = "/signatures";

    /** The maximum number of signatures in a row, which is twice the size of a keyring. */
    private static final int LIMIT = 32;

    private static final int BATCH_ROWS = 100;

    private final Group group;
    private final Database database;
    private volatile boolean allowsUnsigned;
    private CompletableFuture<Void> renewal = CompletableFuture.completedFuture(null);

    /**
     * The signatures of a constant message at the time of the last complete renewal. They are used to detect that the
     * secrets have changed.
     */
    private volatile List<String> renewedFor = List.of();

    SignatureRows(Group group) {
        this.group = group;
        this.database = group.get(Database.class);
    }

    /** Returns the key of the row that holds the signatures of the given row. */
    static Key key(Key signed) {
        return Key.of(signed + SUFFIX);
    }

    void sign(TransactionContext session, JobSpec spec) {
        sign(session, Key.of(spec.id()), JobText.digest(spec));
    }

    void sign(TransactionContext session, Manifest archive) {
        sign(session, AttemptRows.voucher(archive), AttemptRows.digest(archive));
    }

    void sign(Transaction.Builder transaction, Manifest archive) {
        Key row = AttemptRows.voucher(archive);
        transaction.put(SUBMISSIONS, key(row), encode(own(row, ByteBuffer.wrap(AttemptRows.digest(archive)))));
    }

    /**
     * Writes this node's signatures for a row. Writes nothing if they are already present, or if this node has no
     * secrets.
     */
    private void sign(TransactionContext session, Key row, byte[] digest) {
        List<String> own = own(row, ByteBuffer.wrap(digest));
        if (!session.get(SUBMISSIONS, key(row))
                .map(SignatureRows::decode)
                .orElse(List.of())
                .containsAll(own)) {
            session.put(SUBMISSIONS, key(row), encode(own));
        }
    }

    private boolean isSigned(Key row, byte[] digest) {
        return database.get(SUBMISSIONS, key(row))
                .filter(found -> !Collections.disjoint(decode(found), own(row, ByteBuffer.wrap(digest))))
                .isPresent();
    }

    /**
     * Sets whether this node may run jobs without a valid signature. The value comes from the scheduler's setting
     * {@code unprotected}.
     */
    void allowUnsigned(boolean allows) {
        allowsUnsigned = allows;
    }

    /** Returns true if this node may run a job, because the job has a valid signature or unsigned jobs are allowed. */
    boolean trusts(JobSpec spec) {
        return allowsUnsigned || isSigned(Key.of(spec.id()), JobText.digest(spec));
    }

    /**
     * Returns true if this node may run a job with the files of an archive, because the archive has a valid signature
     * or unsigned jobs are allowed.
     */
    boolean trusts(Manifest archive) {
        return allowsUnsigned || isSigned(AttemptRows.voucher(archive), AttemptRows.digest(archive));
    }

    /**
     * Adds the signatures of this node's new secrets to all rows that another of its secrets has signed, so that jobs
     * stay trusted when the secret is rotated. Does nothing unless the secrets have changed, or the last renewal has
     * failed. Must be called periodically, on one thread.
     */
    void renewIfDue() {
        List<String> keyring = group.spi().sign(new byte[0]);
        if (!keyring.isEmpty() && renewal.isDone() && !keyring.equals(renewedFor)) {
            renewal = renew().thenAccept(isComplete -> renewedFor = isComplete ? keyring : List.of());
        }
    }

    private CompletableFuture<Boolean> renew() {
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        List<Renewal> renewals = renewals();
        for (int first = 0; first < renewals.size(); first += BATCH_ROWS) {
            Transaction.Builder batch = Transaction.builder();
            for (Renewal each : renewals.subList(first, Math.min(renewals.size(), first + BATCH_ROWS))) {
                batch.ifRevision(SUBMISSIONS, each.row().key(), each.row().revision())
                        .put(SUBMISSIONS, each.row().key(), each.value());
            }
            done = done.thenCompose(earlier ->
                    Outcome.of(database.submit(batch.build())).thenApply(outcome -> earlier && outcome.isDone()));
        }
        return done;
    }

    /** A row of signatures, and the new signatures to write to it. */
    private record Renewal(Row row, List<String> signatures) {
        byte[] value() {
            return encode(signatures);
        }
    }

    private List<Renewal> renewals() {
        try (DatabaseSnapshot reading = database.snapshot()) {
            List<Renewal> renewals = new ArrayList<>();
            for (Row row : reading.scan(SUBMISSIONS, KeyRange.all(), Integer.MAX_VALUE)) {
                String key = row.key().toString();
                if (key.endsWith(SUFFIX) && !key.equals(SUFFIX)) {
                    reading.get(SUBMISSIONS, Key.of(key.substring(0, key.length() - SUFFIX.length())))
                            .flatMap(signed -> renewal(signed, row))
                            .ifPresent(renewals::add);
                }
            }
            return renewals;
        }
    }

    private Optional<Renewal> renewal(Row signed, Row signatures) {
        List<String> own = own(signed.key(), signed.value());
        List<String> present = decode(signatures);
        return Collections.disjoint(present, own) || present.containsAll(own)
                ? Optional.empty()
                : Optional.of(new Renewal(
                        signatures,
                        Stream.concat(own.stream(), present.stream())
                                .distinct()
                                .limit(LIMIT)
                                .toList()));
    }

    private List<String> own(Key row, ByteBuffer digest) {
        return group.spi()
                .sign(new ByteWriter()
                        .putText(SUBMISSIONS)
                        .putText(row.toString())
                        .putRaw(digest)
                        .toBytes());
    }

    private static byte[] encode(List<String> signatures) {
        return String.join(" ", signatures).getBytes(US_ASCII);
    }

    private static List<String> decode(Row signatures) {
        return List.of(US_ASCII.decode(signatures.value()).toString().split(" ", LIMIT + 1));
    }
}
