package org.consort.host.state;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.TreeSet;
import org.consort.View;
import org.consort.host.context.GroupContext;
import org.consort.host.log.GroupSnapshot;
import org.consort.host.log.Lineage;
import org.consort.host.log.StateMachineLookup;
import org.consort.host.storage.DivergenceLog;
import org.consort.host.transfer.Spool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that this node had as a member, from when it starts to rejoin until it is a member. If no node is left that
 * is in the group, the one that has retained most continues with it. See {@code docs/adr/0041-retained-state.md}.
 * Group's thread; the state itself is written and read on the transfer executor.
 */
public final class RetainedState {

    private static final Logger LOG = LoggerFactory.getLogger(RetainedState.class);

    private static final int INDEX_BITS = 48;

    private final GroupContext host;
    private volatile long index;
    private volatile long line;
    private long number;
    private long digest;
    private long next;
    private volatile Set<String> others = Set.of();
    private volatile Path file = Path.of("");
    private volatile String report = "";
    private @Nullable Spool spool;

    public RetainedState(GroupContext host) {

        this.host = host;
    }

    /** The last entry of the log in this state; 0 if there is none. */
    public long index() {
        return index;
    }

    /** For comparisons with the state of other nodes: the greater one prevails. 0 if there is none. */
    public long rank() {
        return index == 0 ? 0 : rank(line, index);
    }

    /** The rank of a state: a line that an operator has forced prevails over others, and then the one with more entries. */
    public static long rank(long line, long index) {
        return (long) View.forces(line) << INDEX_BITS | index;
    }

    /** Names of the nodes that may have newer state. Each has to answer before this node continues with what it has. */
    public Set<String> others() {
        return others;
    }

    /**
     * Names of the nodes that may have the group's state. Each has to confirm that it has none before this node founds
     * the group or continues alone.
     */
    public Set<String> mayHaveState() {
        Set<String> names = new TreeSet<>(host.notes().others());
        names.addAll(others);
        return names;
    }

    /**
     * Retains the state of a member that is about to end.
     *
     * @param nextLine of the group that the node joins next, if all goes well. If that is another one than now, the member itself saves what only it has
     */
    public void retain(GroupState of, long nextLine) {
        if (of.isDurable() || of.findView().isEmpty() || of.missingModel().isPresent()) {
            return;
        }
        saveUnlessIn(of.view(), of.lastIndex(), of.lineage());
        index = of.lastIndex();
        line = of.view().line();
        number = of.view().number();
        digest = of.lineage().digestAt(number);
        next = nextLine;
        others = Set.copyOf(of.otherNames());
        file = DivergenceLog.stateFile(
                host.environment().dataDirectory(), host.asked().name(), of.view());
        GroupSnapshot snapshot = of.snapshot();
        host.executors().transfer().execute(() -> write(snapshot));
    }

    private void write(GroupSnapshot snapshot) {
        close();
        Spool into = new Spool(host.environment().dataDirectory().unrestricted());
        try {
            snapshot.writeTo(into);
            spool = into;
        } catch (IOException | RuntimeException | Error e) {
            index = 0;
            LOG.warn(
                    "CONSORT-H305 group={} this node can't retain the group's state while it rejoins: {}",
                    host.asked().name(),
                    e.toString());
            release(into);
        }
    }

    /** If this process dies, the reporter sends a message with this key: the others then need not wait for this node. */
    public void isReportedAs(String key) {
        report = key;
    }

    /** Restores the models. Transfer executor. */
    public GroupSnapshot.Head restore(StateMachineLookup models) throws IOException {
        Spool from = spool;
        if (from == null) {
            throw new IOException("it is gone");
        }
        return GroupSnapshot.restore(from, models);
    }

    /**
     * This node is a member again.
     *
     * @param now its first view
     * @param lineage of the group that it is in now
     */
    public void drop(View now, Lineage lineage) {
        if (index != 0) {
            saveUnlessIn(now, now.index(), lineage);
            discard();
        }
    }

    /** Drops the retained state, because it can't be used. */
    public void abandon() {
        save();
        discard();
    }

    /** Saves this state to a file if the state that replaces it may lack some of its entries. */
    private void saveUnlessIn(View now, long newIndex, Lineage lineage) {
        if (index != 0 && (next == line ? !hasAll(now, newIndex, lineage) : now.line() != next)) {
            save();
        }
    }

    private boolean hasAll(View now, long newIndex, Lineage lineage) {
        long other = lineage.digestAt(number);
        // An operator may have forced nodes with fewer entries to continue, and they may have more by now.
        return newIndex >= index
                && View.forces(now.line()) == View.forces(line)
                && (other == digest || other == Lineage.UNKNOWN && now.line() == line);
    }

    private void save() {
        long retained = index;
        Path to = file;
        host.executors().transfer().execute(() -> save(to, retained));
    }

    /** The group continues with it, or an operator stops this node. */
    public void discard() {
        index = 0;
        others = Set.of();
        String told = report;
        if (!told.isEmpty()) {
            report = "";
            host.executors()
                    .records()
                    .execute(() -> host.environment().crashReporter().remove(told));
        }
        host.executors().transfer().execute(this::close);
    }

    private void save(Path to, long entries) {
        Spool from = spool;
        if (from == null) {
            return;
        }
        try (InputStream state = from.open()) {
            Files.copy(state, to, StandardCopyOption.REPLACE_EXISTING);
            host.status().diverged(to, entries);
        } catch (IOException e) {
            LOG.error(
                    "CONSORT-H205 group={} the state that this node had retained can't be saved in {}",
                    host.asked().name(),
                    to,
                    e);
        }
    }

    private void close() {
        Spool old = spool;
        spool = null;
        if (old != null) {
            release(old);
        }
    }

    private void release(Spool old) {
        try {
            old.close();
        } catch (IOException e) {
            LOG.debug("group={} a temporary file can't be deleted", host.asked().name(), e);
        }
    }
}
