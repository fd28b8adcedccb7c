package org.consort.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.PostponedException;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * Proposes this member's configuration edits of the stack to its group, one at a time, and maintains the
 * {@link StackRecord}. Must be used by one thread at a time.
 */
final class StackEdits {

    private static final Logger LOG = PlainTextLogger.of(StackEdits.class);

    /**
     * The number of times that a refused stack is proposed. A rollout edits all members at about the same time, so the
     * first proposals can collide or come too early.
     */
    private static final int ATTEMPTS = 4;

    private record Proposal(StackRecord edit, boolean isFromFile, MemberId by) {}

    private final Path data;
    private final Runnable whenDecided;
    private StackRecord record;

    /**
     * The last applied version of the configuration that came from the file. Edits through Config Admin are not in the
     * file, and must not be undone when the file is read again.
     */
    private Map<String, String> filed;

    private Map<String, String> inFile = Map.of();
    private boolean isFromFile = true;
    private Optional<StackRecord> written = Optional.empty();
    private Optional<Proposal> last = Optional.empty();
    private Optional<CompletableFuture<Outcome<StackChangeResult>>> vote = Optional.empty();
    private int refusals;
    private String reason = "";

    /**
     * The number of configuration updates that have been seen. It starts at 1, because the first update is the
     * configuration with which the node started.
     */
    private long seenUpdates = 1;

    /**
     * Present if the stack in the last configuration update was not applied. It holds that version of the
     * configuration, and the stack that the group ran on instead.
     */
    private Optional<StackRecord> ignored = Optional.empty();

    /**
     * Creates the tracker for a node that has just joined.
     *
     * @param joinedWith the configuration with which the node first joined. A joining node adopts the group's stack, so
     *     a difference between the two is not an edit
     */
    StackEdits(StackRecord joinedWith, Path data, Runnable whenDecided) {
        this.record = joinedWith;
        this.filed = joinedWith.configured();
        this.data = data;
        this.whenDecided = whenDecided;
    }

    /**
     * Records whether the latest version of the configuration came from the file, and whether it is in the file now.
     * Karaf saves an edit to the file a moment after it has delivered the edit.
     */
    void received(Map<String, String> next, boolean isFromFile, boolean isInFile) {
        this.isFromFile = isFromFile;
        inFile = isInFile ? next : inFile;
    }

    private void accept(Proposal proposal) {
        record = proposal.edit();
        filed = proposal.isFromFile() ? record.configured() : filed;
    }

    /** Records the stack that the group runs on, and saves the record for the next start. */
    void follow(Group group) {
        if (vote.filter(CompletableFuture::isDone).map(Blocking::join).orElse(null) instanceof Outcome.Done) {
            accept(last.orElseThrow());
            vote = Optional.empty();
        }
        record = record.runningOn(group.stack());
        filed = inFile.equals(record.configured()) ? inFile : filed;
        StackRecord atRestart = record.relativeTo(filed);
        try {
            if (!written.equals(Optional.of(atRestart))) {
                atRestart.write(data);
                written = Optional.of(atRestart);
            }
        } catch (IOException e) {
            // The group still works without the record. The status reports the problem, and the next call tries again.
            LOG.debug("group={} can't record its stack", group.name(), e);
        }
    }

    /** Merges a new version of the configuration with the running stack; see {@link StackRecord#merge}. */
    Map<String, String> merge(Map<String, String> next) {
        return (isFromFile ? record.relativeTo(filed) : record).merge(next, true);
    }

    /**
     * Proposes the stack that the given version of the configuration specifies, unless the group already runs on that
     * stack.
     *
     * @return the reason if the group has refused the stack, otherwise empty
     * @throws PostponedException while the group is deciding
     */
    Optional<String> propose(Group group, Map<String, String> next) {
        if (vote.isPresent()) {
            if (!vote.get().isDone() || !(Blocking.join(vote.get()) instanceof Outcome.Failure<?> failure)) {
                throw undecided();
            }
            vote = Optional.empty();
            reason = failure.detail();
            refusals += failure instanceof Outcome.NotExecuted<?> not && not.reason() == Outcome.Reason.REFUSED ? 1 : 0;
            if (refusals < ATTEMPTS) {
                throw new PostponedException(
                        "another attempt to change the stack to \"" + proposed() + "\": " + reason);
            }
        }
        Proposal wanted = new Proposal(new StackRecord(next, merge(next)), isFromFile, group.self());
        refusals = last.equals(Optional.of(wanted)) ? refusals : 0;
        last = Optional.of(wanted);
        // Compare with the recorded stack, not with group.stack(). If another member has just changed the stack, this
        // member would otherwise propose to change it back.
        if (GroupConfiguration.hasStack(wanted.edit().current(), GroupConfiguration.stack(record.current()))) {
            accept(wanted);
            follow(group);
            return Optional.empty();
        }
        if (!record.runningOn(group.stack()).equals(record)) {
            throw new PostponedException("another attempt, because the group has just changed its stack");
        }
        if (refusals >= ATTEMPTS) {
            return Optional.of("the group has refused the stack \"" + proposed() + "\": " + reason
                    + ". Undo the edit, or remove the cause and run 'stack set'");
        }
        LOG.info("group={} configured=\"{}\" is proposed to replace \"{}\"", group.name(), proposed(), group.stack());
        vote = Optional.of(Outcome.of(group.admin().changeStack(proposed())));
        vote.orElseThrow().thenRun(whenDecided);
        throw undecided();
    }

    private ProtocolStack proposed() {
        return GroupConfiguration.stack(last.orElseThrow().edit().current());
    }

    private PostponedException undecided() {
        return new PostponedException("the group to decide on the stack \"" + proposed() + "\"");
    }

    /**
     * Returns a notice for the operator if the running stack differs from the configuration. Call it after the latest
     * version has been processed. Lines that an update leaves unchanged do not select a stack, but the author of the
     * update may expect them to, so this method also logs a warning in that case.
     *
     * @param updates how many updates Config Admin has delivered
     * @throws PostponedException as {@link #difference} does
     */
    Optional<String> notice(long updates) {
        Optional<String> difference = difference();
        ProtocolStack running = GroupConfiguration.stack(record.current());
        boolean isNew = updates > seenUpdates;
        seenUpdates = updates;
        ignored = (isNew ? Optional.of(record) : ignored)
                .filter(last -> last.equals(record) && !GroupConfiguration.hasStack(last.configured(), running));
        if (ignored.isEmpty()) {
            return difference;
        }
        String group = GroupConfiguration.name(record.configured());
        ProtocolStack configured = GroupConfiguration.stack(record.configured());
        String why = "its stack \"" + configured + "\" is not applied, because only the keys that an update changes are"
                + " proposed to the group. To switch, run '" + command(group, configured)
                + "'. To keep the group's stack, write it into the configuration";
        if (isNew) {
            LOG.warn(
                    "CONSORT-H726 group={} runs on \"{}\". Its configuration was updated, but {}", group, running, why);
        }
        return Optional.of("is out of date: the group runs on \"" + running + "\". It was updated, but " + why);
    }

    private static String command(String group, ProtocolStack stack) {
        StringBuilder line = new StringBuilder("consort:stack set " + group + " " + stack.protocol());
        new TreeMap<>(stack.settings()).forEach((key, value) -> line.append(" " + key + "=" + value));
        return line + " --transport " + stack.transport();
    }

    /**
     * Describes how the configuration differs from the running stack, or returns empty if it does not.
     *
     * @throws PostponedException if the difference could not be saved yet, so that a restart would lose it
     */
    Optional<String> difference() {
        ProtocolStack running = GroupConfiguration.stack(record.current());
        if (!record.relativeTo(filed).differs()) {
            return Optional.empty();
        } else if (!written.equals(Optional.of(record.relativeTo(filed)))) {
            throw new PostponedException(
                    data + " to become writable, in order to record the stack \"" + running + "\" for the next start");
        }
        String seeds = GroupConfiguration.value(record.current(), "seeds");
        return Optional.of("is out of date: the group runs on \"" + running + "\""
                + (seeds.contains("@") ? ", with the seeds " + seeds : "") + ". This node remembers that");
    }
}
