package org.consort.quorum;

import java.util.List;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.internal.InvariantViolation;
import org.jspecify.annotations.Nullable;

/**
 * This member's in-memory copy of the Raft log, which consists of a base and the entries after it. Positions are
 * consecutive. The log retains the slab of each block that it contains.
 *
 * <p>All changes to persistent state, which must be stable before it is acknowledged, are made in this class and in
 * {@link TermState}.
 */
final class RaftLog {

    /** The estimated memory overhead of an entry, in addition to the bytes of its block. */
    private static final int ENTRY_BYTES = 256;

    private final DurableState durable;
    private final VoterBinding binding;
    private LogBase base;
    private @Nullable LogEntry[] ring = new LogEntry[64];
    private int head;
    private int size;
    private long bytes;
    private View view;
    private VoterConfiguration config;
    private VoterConfiguration bound = VoterConfiguration.NONE;
    private long committed;
    private long viewAt;
    private long configAt;
    private SequenceNumbers numbers = new SequenceNumbers();
    private long changes;

    /**
     * The position up to which all members of the view hold the log. The entries up to this position are retained only
     * for nodes that are outside the view.
     */
    private long held = -1;
    /**
     * True if the entry at the base position is the base's view itself. A joiner that starts with that view can then
     * start its log at the base.
     */
    private boolean beginsWithView = true;

    RaftLog(LogBase base, DurableState durable, VoterBinding binding) {
        this.binding = binding;
        this.base = base;
        this.durable = durable;
        this.view = base.view();
        this.committed = base.position();
        this.config = base.config();
        this.viewAt = base.position();
        this.configAt = base.position();
        bind(true);
    }

    /** Starts the log of a joiner at the base that the leader has sent. */
    void begin(LogBase known, SequenceNumbers upToThere) {
        InvariantViolation.check(size == 0, "a log of %d entries begins again at %d", size, known.position());
        base = known;
        view = known.view();
        committed = known.position();
        config = known.config();
        viewAt = known.position();
        configAt = known.position();
        numbers = upToThere;
        bind(true);
    }

    /** Discards the whole log, and continues at a later base. */
    void skipTo(LogBase later, SequenceNumbers upToThere) {
        clear();
        begin(later, upToThere);
        beginsWithView = false;
    }

    /** Returns a counter that increases whenever the view, the configuration or the replicas change. */
    long changes() {
        return changes;
    }

    void replicas(List<Member> present) {
        binding.replicas(present);
        bind(false);
    }

    /** The position up to which all members hold the log. */
    long held() {
        return Math.max(held, base.position());
    }

    LogBase base() {
        return base;
    }

    long last() {
        return base.position() + size;
    }

    long lastTerm() {
        return termAt(last());
    }

    /** The index of the group's log after the last position. */
    long nextIndex() {
        return size == 0 ? base.nextIndex() : at(last()).nextIndex();
    }

    /** Returns the term of a position, which must be between the base and the last position, inclusive. */
    long termAt(long position) {
        return position == base.position() ? base.term() : at(position).term();
    }

    /** Returns the entry at a position, which must be after the base. */
    LogEntry at(long position) {
        long offset = position - base.position() - 1;
        LogEntry found = offset < 0 || offset >= size ? null : ring[slot(offset)];
        if (found == null) {
            throw new IllegalStateException("position " + position + " is not in " + base.position() + ".." + last());
        }
        return found;
    }

    /** The last view in the log, committed or not. */
    View view() {
        return view;
    }

    /** Returns the ordinal of a member in the last view of the log, or -1 if the member is not in that view. */
    int ordinalOf(MemberId member) {
        int rank = view.rankOf(member);
        return rank < 0 ? -1 : view.members().get(rank).ordinal();
    }

    /**
     * Returns the position of the last view. If that view has been compacted, the result is at or before the base
     * position.
     */
    long viewAt() {
        return viewAt;
    }

    /**
     * Returns true if the last view is not known to be committed, and contains joiners that become voters when it is
     * committed.
     */
    boolean isAdmitting() {
        return viewAt > committed
                && !durable.isDurable()
                && view.members().stream().anyMatch(member -> !config.has(member.ordinal()));
    }

    /**
     * Returns the configuration that is in effect if the last view is committed. The view may already be committed
     * without this member knowing it.
     */
    VoterConfiguration nextConfig() {
        return isAdmitting() ? config.withAllOf(view) : bound;
    }

    /**
     * Returns the configuration in effect, which is the last configuration in the log, committed or not (§4.1). With a
     * log in memory, the new members of a view also become voters as soon as that view is committed.
     */
    VoterConfiguration config() {
        return bound;
    }

    /**
     * Returns the configuration in effect, in the form in which the log stores it. In a durable group, this form names
     * disks instead of members.
     */
    VoterConfiguration storedConfig() {
        return config;
    }

    /** Replaces the disks in a configuration of a durable group with the members that run on them. */
    VoterConfiguration bound(VoterConfiguration stored) {
        return durable.isDurable() ? binding.bind(stored) : stored;
    }

    /**
     * Recomputes which process runs on each voter's disk. Called when the last view or the configuration has changed.
     */
    private void bind(boolean isViewCommitted) {
        if (durable.isDurable()) {
            binding.enter(view, isViewCommitted);
        }
        bound = bound(config);
        changes++;
    }

    long configAt() {
        return configAt;
    }

    /** Returns the sequence number of the last block in the log from the member with this ordinal. */
    long lastNumber(int ordinal) {
        return numbers.of(ordinal);
    }

    /** Returns the total size of the blocks in the log, in bytes. */
    long bytes() {
        return bytes;
    }

    /** Returns the total size of the blocks in {@code count} entries, starting at the position {@code from}. */
    long bytes(long from, int count) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += at(from + i).bytes();
        }
        return sum;
    }

    /** Appends an entry. The slab of a block is retained. */
    LogEntry append(long term, EntryContent content) {
        InvariantViolation.check(!base.isUnknown(), "an entry is appended to a log without a base");
        InvariantViolation.check(term >= lastTerm(), "an entry of term %d follows term %d", term, lastTerm());
        LogEntry entry = new LogEntry(term, nextIndex(), content);
        if (size == ring.length) {
            grow();
        }
        ring[slot(size)] = entry;
        size++;
        bytes += entry.bytes();
        if (content instanceof EntryContent.BlockEntry blockEntry) {
            blockEntry.block().slab().retain();
            numbers.set(blockEntry.block().origin(), blockEntry.number());
        } else if (content instanceof EntryContent.ViewEntry viewEntry) {
            view = viewEntry.view();
            viewAt = last();
            bind(false);
        } else if (content instanceof EntryContent.ConfigurationEntry configurationEntry) {
            config = configurationEntry.config();
            configAt = last();
            bind(false);
        }
        durable.appended(last(), entry);
        return entry;
    }

    /** Records that all entries up to a position are committed. */
    void committed(long upTo) {
        InvariantViolation.check(upTo <= last(), "position %d is committed, but the log ends at %d", upTo, last());
        boolean isChanging = viewAt > committed;
        committed = Math.max(committed, upTo);
        if (isChanging) {
            rescan();
        }
    }

    /**
     * Returns the configuration that is in effect after a view is committed. In a durable group, views do not change
     * the configuration.
     */
    private VoterConfiguration withJoiners(VoterConfiguration then, View before, View after) {
        return durable.isDurable() ? then : then.withJoinersOf(after, before);
    }

    /** Removes all entries from a position on, since the log of another leader differs there. */
    void truncate(long from) {
        InvariantViolation.check(from > committed, "the log is cut at %d, but is committed up to %d", from, committed);
        boolean rescan = viewAt >= from || configAt >= from;
        while (last() >= from) {
            LogEntry entry = at(last());
            if (entry.content() instanceof EntryContent.BlockEntry blockEntry) {
                numbers.set(blockEntry.block().origin(), blockEntry.number() - 1);
                blockEntry.block().slab().release();
            }
            bytes -= entry.bytes();
            size--;
            ring[slot(size)] = null;
        }
        durable.truncated(from);
        if (rescan) {
            rescan();
        }
    }

    /**
     * Discards the entries up to a position, which all members must hold. While a node of a durable group is outside
     * the view, the entries are instead retained until they fill most of the limit, so that the node needs no snapshot
     * when it returns.
     */
    void compact(long upTo, long limitBytes) {
        long to = Math.min(upTo, last());
        InvariantViolation.check(
                to <= committed, "the log is compacted up to %d, but committed up to %d", to, committed);
        while (base.position() < to) {
            if (durable.isDurable() && isAnyOutside() && bytes + (long) size * ENTRY_BYTES <= limitBytes / 8 * 5) {
                detach(to);
                return;
            }
            LogEntry entry = at(base.position() + 1);
            View baseView = base.view();
            VoterConfiguration baseConfig = base.config();
            if (entry.content() instanceof EntryContent.BlockEntry blockEntry) {
                blockEntry.block().slab().release();
            } else if (entry.content() instanceof EntryContent.ViewEntry viewEntry) {
                forgetOrigins(baseView, viewEntry.view());
                baseConfig = withJoiners(baseConfig, baseView, viewEntry.view());
                baseView = viewEntry.view();
            } else if (entry.content() instanceof EntryContent.ConfigurationEntry configurationEntry) {
                baseConfig = configurationEntry.config();
            }
            bytes -= entry.bytes();
            beginsWithView = entry.content() instanceof EntryContent.ViewEntry;
            base = new LogBase(base.position() + 1, entry.term(), entry.nextIndex(), baseView, baseConfig);
            ring[head] = null;
            head = head + 1 & ring.length - 1;
            size--;
        }
    }

    private boolean isAnyOutside() {
        for (Member replica : binding.replicas()) {
            if (!view.contains(replica.id())) {
                return true;
            }
        }
        return base.view().number() != view.number()
                && base.view().members().stream()
                        .anyMatch(member -> view.member(member.name()).isEmpty());
    }

    /**
     * Copies the blocks that will be retained for a long time to the heap. Each block would otherwise keep a whole
     * network buffer in use.
     */
    private void detach(long upTo) {
        for (held = held(); held < upTo; held++) {
            LogEntry entry = at(held + 1);
            if (entry.content() instanceof EntryContent.BlockEntry old) {
                ring[slot(held - base.position())] = new LogEntry(
                        entry.term(),
                        entry.index(),
                        new EntryContent.BlockEntry(old.number(), old.block().copy()));
                old.block().slab().release();
            }
        }
    }

    /** The position of the view with this number; -1 if it is not in the log. */
    long find(long viewNumber) {
        if (beginsWithView && base.view().number() == viewNumber) {
            return base.position();
        }
        for (long position = base.position() + 1; position <= last(); position++) {
            if (at(position).content() instanceof EntryContent.ViewEntry viewEntry
                    && viewEntry.view().number() == viewNumber) {
                return position;
            }
        }
        return -1;
    }

    /**
     * Returns the log base at a position, for a member that starts with the view at that position. If the entry at the
     * position is a configuration, the base contains the configuration that was in effect before that entry.
     */
    LogBase baseAt(long position) {
        if (position == base.position()) {
            return base;
        }
        VoterConfiguration then = base.config();
        View begun = base.view();
        for (long each = base.position() + 1; each <= position; each++) {
            EntryContent content = at(each).content();
            if (content instanceof EntryContent.ViewEntry viewEntry) {
                then = withJoiners(then, begun, viewEntry.view());
                begun = viewEntry.view();
            } else if (content instanceof EntryContent.ConfigurationEntry configurationEntry && each < position) {
                then = configurationEntry.config();
            }
        }
        LogEntry entry = at(position);
        return new LogBase(position, entry.term(), entry.nextIndex(), begun, then);
    }

    /** The base that this log would have if it were compacted up to a position. */
    LogBase baseAfter(long position) {
        LogBase before = baseAt(position);
        return position > base.position() && at(position).content() instanceof EntryContent.ConfigurationEntry entry
                ? new LogBase(position, before.term(), before.nextIndex(), before.view(), entry.config())
                : before;
    }

    /** Returns true if this log contains an entry of this term at this position, or contained it before compaction. */
    boolean reaches(long position, long term) {
        return position < base.position() ? term <= base.term() : position <= last() && termAt(position) == term;
    }

    /** Returns the last sequence number of each origin up to a position. */
    SequenceNumbers numbersAt(long position) {
        SequenceNumbers then = numbers.copy();
        for (long behind = last(); behind > position; behind--) {
            if (at(behind).content() instanceof EntryContent.BlockEntry blockEntry) {
                then.set(blockEntry.block().origin(), blockEntry.number() - 1);
            }
        }
        return then;
    }

    /** Removes all entries from the log, and releases the slabs of their blocks. */
    void clear() {
        for (long position = base.position() + 1; position <= last(); position++) {
            if (at(position).content() instanceof EntryContent.BlockEntry blockEntry) {
                blockEntry.block().slab().release();
            }
        }
        size = 0;
        bytes = 0;
    }

    private void forgetOrigins(View before, View after) {
        for (org.consort.Member member : before.members()) {
            if (!after.contains(member.id())) {
                numbers.forget(member.ordinal());
            }
        }
    }

    private void rescan() {
        view = base.view();
        viewAt = base.position();
        config = base.config();
        configAt = base.position();
        bind(true);
        for (long position = base.position() + 1; position <= last(); position++) {
            EntryContent content = at(position).content();
            if (content instanceof EntryContent.ViewEntry viewEntry) {
                if (position <= committed) {
                    config = withJoiners(config, view, viewEntry.view());
                    configAt = position;
                }
                view = viewEntry.view();
                viewAt = position;
                bind(position <= committed);
            } else if (content instanceof EntryContent.ConfigurationEntry configurationEntry) {
                config = configurationEntry.config();
                configAt = position;
                bind(false);
            }
        }
    }

    private int slot(long offset) {
        return head + (int) offset & ring.length - 1;
    }

    private void grow() {
        @Nullable LogEntry[] larger = new LogEntry[2 * ring.length];
        for (int i = 0; i < size; i++) {
            larger[i] = ring[slot(i)];
        }
        ring = larger;
        head = 0;
    }
}
