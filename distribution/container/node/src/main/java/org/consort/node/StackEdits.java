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
import org.consort.internal.osgi.PostponedException;
import org.consort.spi.Blocking;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes a member's edits of the stack to its group, one at a time, and keeps the {@link StackRecord}. One thread at
 * a time.
 */
final class StackEdits {

    private static final Logger LOG = LoggerFactory.getLogger(StackEdits.class);

    /** A deployment edits all members at about the same time, so the first proposals can collide, or come too early. */
    private static final int ATTEMPTS = 4;

    private record Proposal(StackRecord edit, boolean isFromFile, MemberId by) {}

    private final Path data;
    private final Runnable whenDecided;
    private StackRecord record;

    /**
     * The last version that was in the file. Edits through Config Admin are not, and the next reading of the file must
     * not undo them.
     */
    private Map<String, String> filed;

    private Map<String, String> inFile = Map.of();
    private boolean isFromFile = true;
    private Optional<StackRecord> written = Optional.empty();
    private Optional<Proposal> last = Optional.empty();
    private Optional<CompletableFuture<Outcome<StackChangeResult>>> vote = Optional.empty();
    private int refusals;
    private String reason = "";

    /** The first update is the one with which the node has started. */
    private long seenUpdates = 1;

    /** The version of the last update, and the stack that the group ran on in spite of it. */
    private Optional<StackRecord> ignored = Optional.empty();

    /** @param joinedWith what the node has first joined with. It adopts the group's stack, so that is not an edit */
    StackEdits(StackRecord joinedWith, Path data, Runnable whenDecided) {
        this.record = joinedWith;
        this.filed = joinedWith.configured();
        this.data = data;
        this.whenDecided = whenDecided;
    }

    /** Notes where the latest version is from. Karaf saves an edit to the file a moment later. */
    void received(Map<String, String> next, boolean isFromFile, boolean isInFile) {
        this.isFromFile = isFromFile;
        inFile = isInFile ? next : inFile;
    }

    private void accept(Proposal proposal) {
        record = proposal.edit();
        filed = proposal.isFromFile() ? record.configured() : filed;
    }

    /** Notes the stack that the group runs on. */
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
            // The group still works. The status reports it, and the next call tries again.
            LOG.debug("group={} can't record its stack", group.name(), e);
        }
    }

    /** See {@link StackRecord#merge}. */
    Map<String, String> merge(Map<String, String> next) {
        return (isFromFile ? record.relativeTo(filed) : record).merge(next, true);
    }

    /**
     * Proposes the stack that this version asks for, unless the group runs on it.
     *
     * @return why the group has refused it
     * @throws PostponedException while the group decides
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
        // Not with group.stack(): if another member has just changed it, this one would propose to change it back.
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
     * What the operator should know about the stack. Call it when the latest version is dealt with. An update can't
     * select a stack with lines that it leaves as they were, but its author may expect that, so this logs a warning.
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
     * How the configuration differs from what runs.
     *
     * @throws PostponedException if a restart would forget that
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
