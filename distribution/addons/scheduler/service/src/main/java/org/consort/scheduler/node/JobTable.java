package org.consort.scheduler.node;

import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.TableInfo;
import org.consort.database.Transaction;
import org.consort.database.TransactionContext;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.SchedulerError;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * The jobs of a group, as rows of its replicated database.
 *
 * <p>Each change is one entry in the group's log, and is conditional on the job being unchanged since the member
 * decided on the change. Therefore only one of the members that try to take a job gets it, and each attempt ends
 * exactly once, even if some members were partitioned or paused, or lag behind.
 */
final class JobTable {

    static final String JOBS = "scheduler.jobs";
    static final String OUTPUT = "scheduler.output";
    /**
     * The table with the digest of each job that may still be started. Only a job's submitter writes the digest row,
     * whereas any member may rewrite the job's own row. The table also contains the {@link AttemptRows} and the
     * {@link SignatureRows}.
     */
    static final String SUBMISSIONS = "scheduler.submissions";

    private static final List<String> TABLES =
            List.of(JOBS, SUBMISSIONS, OUTPUT, CheckpointTable.NAME, OfferTable.NAME);

    /** The maximum number of jobs, including finished ones. */
    private static final int MAX_JOBS = 50_000;

    /** The part of the smallest member's heap that the parsed jobs may take. */
    private static final int HEAP_DIVISOR = 16;

    private static final Logger LOG = PlainTextLogger.of(JobTable.class);

    private final Group group;
    private final ExtendedDatabase database;
    private final AttemptRows attempts;
    private final SignatureRows signatures;
    private volatile JobBoard parsed = new JobBoard(id -> false);

    JobTable(Group group) {
        this.group = group;
        this.database = ExtendedDatabase.of(group.get(Database.class));
        this.signatures = new SignatureRows(group);
        this.attempts = new AttemptRows(database);
    }

    /** Names the board that has this member's parsed jobs. Listings share them, and submissions count their memory. */
    void parsedIn(JobBoard board) {
        parsed = board;
    }

    AttemptRows attempts() {
        return attempts;
    }

    SignatureRows signatures() {
        return signatures;
    }

    CheckpointTable checkpoints() {
        return new CheckpointTable(database, signatures);
    }

    OfferTable offers() {
        return new OfferTable(database);
    }

    /** Creates the tables if they do not exist. */
    CompletableFuture<JobTable> prepared() {
        if (tablesExist()) {
            return CompletableFuture.completedFuture(this);
        }
        List<CompletableFuture<Outcome<Long>>> created =
                TABLES.stream().map(name -> Outcome.of(database.create(name))).toList();
        return CompletableFuture.allOf(created.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    if (!tablesExist()) {
                        created.stream()
                                .map(Blocking::join)
                                .filter(outcome -> !outcome.isRejected(DatabaseError.TABLE_EXISTS))
                                .forEach(DatabaseOutcomes::orThrow);
                    }
                    return this;
                });
    }

    /** Returns the revision of the last database write that this member has applied. */
    long revision() {
        return database.revision();
    }

    long tokenBase() {
        return database.tokenBase();
    }

    /**
     * Returns the member that submitted exactly this job specification, as recorded in the log. Returns empty if no
     * member has submitted it, or if the job must not be started again.
     */
    Optional<MemberId> submitter(JobSpec spec) {
        return database.get(SUBMISSIONS, Key.of(spec.id()))
                .filter(row -> row.value().equals(ByteBuffer.wrap(JobText.digest(spec))))
                .flatMap(Row::writer);
    }

    /** Returns true if the given version is the job's latest version in this member's replica. */
    boolean isLatest(VersionedJob job) {
        return database.get(JOBS, Key.of(job.id()))
                .filter(row -> row.revision() == job.revision())
                .isPresent();
    }

    /** Returns a job from this member's replica, if the job {@linkplain #awaitsReport(Row) awaits a report}. */
    Optional<VersionedJob> awaitingReport(String id) {
        return database.get(JOBS, Key.of(id)).filter(JobTable::awaitsReport).flatMap(JobTable::version);
    }

    /**
     * Returns true if a job's last attempt was ended by a node other than the node that ran it. The node that ran the
     * attempt may then still have its result and its last files to report.
     */
    static boolean awaitsReport(Row row) {
        return version(row)
                .map(VersionedJob::job)
                .filter(job -> (job.state() == Job.State.QUEUED || job.state() == Job.State.LOST)
                        && !JobLifecycle.isCancelled(job))
                .flatMap(Job::attempt)
                .filter(last -> !row.writer()
                        .map(MemberId::name)
                        .equals(Optional.of(last.member().name())))
                .isPresent();
    }

    boolean tablesExist() {
        return database.tables().keySet().containsAll(TABLES);
    }

    /**
     * Adds a job to the queue, unless the job already exists. Signs the job in both cases, so that resubmitting
     * releases a job that was held for lack of a valid signature.
     */
    CompletableFuture<Job> submit(JobSpec spec) {
        return submit(spec, Optional.empty());
    }

    /**
     * Adds a job to the queue with an optional input, whose upload must have been {@linkplain #beginUpload announced}.
     */
    CompletableFuture<Job> submit(JobSpec spec, Optional<Manifest> input) {
        return transact(session -> {
            Optional<Job> there = job(session, spec.id());
            signatures.sign(session, spec);
            input.ifPresent(archive -> signatures.sign(session, archive));
            if (there.isPresent()) {
                boolean hasSameInput = session.get(SUBMISSIONS, AttemptRows.inputVoucher(spec.id()))
                        .map(Row::text)
                        .equals(input.map(each -> each.archive().sha256()));
                return there.filter(job -> job.spec().equals(spec) && hasSameInput)
                        .orElseThrow(() -> new RejectedException(
                                SchedulerError.ID_TAKEN,
                                "a different job '" + spec.id() + "' already exists: choose another id"));
            }
            refuseIfFull(spec);
            spec.after().forEach(id -> hold(session, id));
            session.put(SUBMISSIONS, Key.of(spec.id()), JobText.digest(spec));
            AttemptRows.create(session, spec.id());
            input.ifPresent(archive -> addInput(session, archive));
            return write(session, JobLifecycle.submitted(spec, now()));
        });
    }

    private static void addInput(TransactionContext session, Manifest input) {
        String id = input.archive().job();
        if (session.get(SUBMISSIONS, AttemptRows.upload(id))
                .filter(row -> row.revision() == input.archive().token())
                .isEmpty()) {
            throw new RejectedException(
                    SchedulerError.ID_TAKEN,
                    "the input of job '" + id + "' was uploaded twice at once, or too slowly: try again");
        }
        AttemptRows.vouch(session, input);
        session.put(
                CheckpointTable.NAME,
                Key.of(id),
                CheckpointRow.EMPTY.with(input, List.of()).write());
    }

    /**
     * Announces the upload of an input, so that the members keep its archive although the job does not exist yet. The
     * announcement lasts for the given time or until {@link #endUpload}. Returns the token for the archive.
     */
    CompletableFuture<Long> beginUpload(String id, Duration longest) {
        Transaction announcement = Transaction.builder()
                .put(SUBMISSIONS, AttemptRows.upload(id), new byte[0], longest)
                .build();
        return prepared()
                .thenCompose(made -> Outcome.of(database.submit(announcement)))
                .thenApply(reply -> DatabaseOutcomes.orThrow(reply).revision());
    }

    /** Removes the announcement of an upload. A failure is harmless, because the announcement expires anyway. */
    void endUpload(String id, long token) {
        Key key = AttemptRows.upload(id);
        database.submit(Transaction.builder()
                .ifRevision(SUBMISSIONS, key, token)
                .delete(SUBMISSIONS, key)
                .build());
    }

    /**
     * Checks that a dependency of a new job exists, and protects it from removal. A finished dependency is rewritten to
     * change its revision, so that a member that has not seen the new job yet cannot delete the dependency.
     */
    private static void hold(TransactionContext session, String id) {
        Job before = job(session, id).orElseThrow(() -> missing(id));
        if (before.state().isFinal()) {
            write(session, before);
        }
    }

    /**
     * Rejects a submission if there are too many jobs or the table is half full. The other half is reserved for updates
     * of existing jobs. The parsed jobs must also fit into the memory of every member.
     */
    private void refuseIfFull(JobSpec spec) {
        TableInfo info = database.tables().get(JOBS);
        if (info != null && (info.rows() >= MAX_JOBS || info.bytes() > info.quotaBytes() / 2)) {
            throw new RejectedException(
                    SchedulerError.FULL,
                    info.rows() + " jobs already use " + info.bytes()
                            + " bytes: try again later. Finished jobs with files stay until you cancel them");
        }
        // The board may lag behind a burst of submissions, which probably resemble this one.
        long unseen = info == null ? 0 : Math.max(0, info.rows() - parsed.all().size());
        long bytes = parsed.heapBytes() + (unseen + 1) * JobBoard.heapBytes(spec);
        if (bytes > smallestHeapBytes() / HEAP_DIVISOR) {
            throw new RejectedException(
                    SchedulerError.FULL,
                    "the jobs would take " + bytes + " bytes of each member's heap, which the memory budget does not"
                            + " allow: try again later, or give all members more memory");
        }
    }

    private long smallestHeapBytes() {
        return group.view().members().stream()
                .map(member -> member.properties().getOrDefault("consort.heap", ""))
                .filter(heap -> heap.matches("[0-9]{1,18}"))
                .mapToLong(Long::parseLong)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Applies a transition to the current state of a job. If the job is in a final state afterwards, its archives are
     * deleted.
     */
    CompletableFuture<Job> change(String id, UnaryOperator<Job> step) {
        return transact(session -> {
            Job job = job(session, id).orElseThrow(() -> missing(id));
            Job next = step.apply(job);
            if (!JobLifecycle.mayStartAgain(next)) {
                session.delete(SUBMISSIONS, Key.of(id));
            }
            if (next.state().isFinal()) {
                session.delete(CheckpointTable.NAME, Key.of(id));
            }
            return next.equals(job) ? job : write(session, next);
        });
    }

    /** Writes the next state of a job, if the job has not changed. */
    CompletableFuture<Outcome<CommitResult>> replace(VersionedJob was, Job next, Optional<JobOutput> output) {
        return replace(was, next, output, Transaction.builder());
    }

    /**
     * Writes the next state of a job, if the job has not changed, in a transaction that already has other conditions or
     * writes.
     */
    CompletableFuture<Outcome<CommitResult>> replace(
            VersionedJob was, Job next, Optional<JobOutput> output, Transaction.Builder all) {
        Key key = Key.of(was.id());
        all.ifRevision(JOBS, key, was.revision()).put(JOBS, key, JobText.write(next));
        if (next.state() == Job.State.SKIPPED || next.state() == Job.State.CANCELLED) {
            all.delete(CheckpointTable.NAME, key);
        }
        if (!JobLifecycle.mayStartAgain(next)) {
            all.delete(SUBMISSIONS, key);
        } else {
            attempts.record(all, was, next);
        }
        output.ifPresent(written -> all.put(OUTPUT, key, bytes(written)));
        return Outcome.of(database.submit(all.build()));
    }

    /**
     * Begins the transaction that records the end of an attempt, by adding the writes for the archives that the job
     * keeps. A job that has succeeded keeps only its result.
     */
    Transaction.Builder keepFiles(Job next, AttemptResult how, List<Member> members) {
        Transaction.Builder all = Transaction.builder();
        if (next.state() == Job.State.CANCELLED
                || !next.state().isFinal() && how.archives().isEmpty()) {
            return all;
        }
        CheckpointRow row = checkpoints().knownOrEmpty(next.id());
        for (Manifest archive : how.archives()) {
            row = row.with(archive, members);
            all.put(SUBMISSIONS, AttemptRows.voucher(archive), AttemptRows.digest(archive));
            signatures.sign(all, archive);
        }
        CheckpointRow kept = next.state() == Job.State.SUCCEEDED && how.isSaved() ? row.onlyResult() : row;
        // If the result is not saved, write a row even without archives. The row keeps the job from expiring, and
        // thereby keeps its directory from being deleted.
        return kept.committed().isEmpty() && how.isSaved()
                ? all.delete(CheckpointTable.NAME, Key.of(next.id()))
                : all.put(CheckpointTable.NAME, Key.of(next.id()), kept.write());
    }

    /** Deletes the given jobs in one transaction, provided that none of them has changed since it was read. */
    CompletableFuture<Outcome<CommitResult>> forget(List<VersionedJob> old) {
        Transaction.Builder all = Transaction.builder();
        for (VersionedJob each : old) {
            Key key = Key.of(each.id());
            all.ifRevision(JOBS, key, each.revision())
                    .delete(JOBS, key)
                    .delete(SUBMISSIONS, key)
                    .delete(SUBMISSIONS, KeyRange.prefix(AttemptRows.prefix(each.id())))
                    .delete(CheckpointTable.NAME, key)
                    .delete(OUTPUT, key);
        }
        return Outcome.of(database.submit(all.build()));
    }

    CompletableFuture<Optional<Job>> job(String id) {
        return latest(reading -> reading.get(JOBS, Key.of(id)).flatMap(JobTable::version))
                .thenApply(found -> found.map(VersionedJob::job));
    }

    CompletableFuture<List<VersionedJob>> jobs() {
        return latest(reading -> all(reading, parsed::get));
    }

    CompletableFuture<Optional<JobOutput>> output(String id) {
        return latest(reading -> reading.get(OUTPUT, Key.of(id)).map(JobTable::output));
    }

    /** Completes the future when the job has finished, or exceptionally if the job does not exist. */
    void whenFinished(String id, CompletableFuture<Job> end) {
        JobCompletion completion = new JobCompletion(this, id, end);
        completion.failWith(job(id).thenAccept(found -> {
            completion.completeIfFinished(found);
            if (!end.isDone()) {
                Watch since = Watch.from(found.orElseThrow().index(), JOBS, KeyRange.only(Key.of(id)));
                Registration watching = database.watch(since, completion);
                end.whenComplete((job, failure) -> watching.close());
            }
        }));
    }

    /** Watches all changes of jobs, starting with the oldest change that is still in the history. */
    Registration watch(WatchListener listener) {
        return database.watch(Watch.from(1, JOBS, KeyRange.all()), listener);
    }

    /** Returns a job from this member's replica, which may be stale. */
    Optional<VersionedJob> known(String id) {
        return database.get(JOBS, Key.of(id)).flatMap(JobTable::version);
    }

    /**
     * Returns true if a job's row in this member's replica cannot be parsed. A later version of Consort may be able to
     * parse the row, and may need the job's files.
     */
    boolean isUnreadable(String id) {
        try {
            database.get(JOBS, Key.of(id)).ifPresent(JobText::read);
            return false;
        } catch (IllegalArgumentException | DateTimeException e) {
            return true;
        }
    }

    /** Returns all jobs from this member's replica, which may be stale. */
    List<VersionedJob> known() {
        try (DatabaseSnapshot reading = database.snapshot()) {
            return tablesExist() ? all(reading, id -> Optional.empty()) : List.of();
        }
    }

    /**
     * Runs a transaction. If its body throws a rejection, the future fails with that rejection instead of the
     * database's error code.
     */
    private CompletableFuture<Job> transact(TransactionContext.Body<Job> body) {
        return prepared()
                .thenCompose(made -> Outcome.of(database.transact(body)))
                .thenApply(this::written);
    }

    private Job written(Outcome<Job> reply) {
        Job job = DatabaseOutcomes.orThrow(reply);
        return reply instanceof Outcome.Done<Job> done
                ? JobLifecycle.written(job, tokenBase() + done.receipt().index())
                : job;
    }

    /**
     * Performs a linearizable read. The function does not run on the group's callback thread, because it may take a
     * long time.
     */
    private <T> CompletableFuture<T> latest(Function<DatabaseSnapshot, T> look) {
        return prepared()
                .thenCompose(made -> Outcome.of(database.linearizableSnapshot()))
                .thenApplyAsync(reply -> {
                    try (DatabaseSnapshot reading = DatabaseOutcomes.orThrow(reply)) {
                        return look.apply(reading);
                    }
                });
    }

    private static List<VersionedJob> all(DatabaseSnapshot reading, Function<String, Optional<VersionedJob>> known) {
        List<VersionedJob> all = new ArrayList<>();
        reading.scan(JOBS, KeyRange.all(), Integer.MAX_VALUE)
                .forEach(row -> known.apply(row.key().toString())
                        .filter(job -> job.revision() == row.revision())
                        .or(() -> version(row))
                        .ifPresent(all::add));
        return all;
    }

    /**
     * Parses the job in a row. Returns empty if the row is invalid, because it was written by hand or by a later
     * version of Consort.
     */
    static Optional<VersionedJob> version(Row row) {
        try {
            return Optional.of(new VersionedJob(JobText.read(row), row.revision()));
        } catch (IllegalArgumentException | DateTimeException e) {
            LOG.error("job={} can't be read and is ignored: {}", row.key(), e.getMessage());
            return Optional.empty();
        }
    }

    static Instant now() {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS);
    }

    private static Optional<Job> job(TransactionContext session, String id) {
        return session.get(JOBS, Key.of(id)).map(JobText::read);
    }

    private static Job write(TransactionContext session, Job job) {
        session.put(JOBS, Key.of(job.id()), JobText.write(job));

        return job;
    }

    static RejectedException missing(String id) {
        return new RejectedException(SchedulerError.NO_SUCH_JOB, "job '" + id + "' does not exist or has expired");
    }

    private static byte[] bytes(JobOutput output) {
        return ByteBuffer.allocate(Long.BYTES + output.tail().remaining())
                .putLong(output.total())
                .put(output.tail())
                .array();
    }

    private static JobOutput output(Row row) {
        ByteBuffer value = row.value();
        long total = value.remaining() < Long.BYTES ? 0 : value.getLong();
        return new JobOutput(value.slice(), total);
    }
}
