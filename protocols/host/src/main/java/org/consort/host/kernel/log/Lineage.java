package org.consort.host.kernel.log;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.consort.Member;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.Timelines;

/**
 * A fingerprint of a group's history: where it was bootstrapped, how much it has ordered, and which views it went
 * through. If a wrong proof of death has split the group, the two sides can have the same timeline and the same view
 * number, and only this fingerprint distinguishes them. It is replicated: equal at all members at the same index, and
 * part of every snapshot.
 */
public final class Lineage {

    /** The digest or term ID that is returned for a view or index that is not covered by this lineage. */
    public static final long UNKNOWN = 0;

    private static final int KEPT = 64;
    private static final int TERMS_KEPT = 8192;

    private long origin;
    private long restartMillis;
    private long entries;
    private long number;
    private long minorities;
    private long history;
    private final long[] digests = new long[KEPT];
    /** The IDs of the last terms, by their first index. */
    private final NavigableMap<Long, Long> termIds = new TreeMap<>();

    /**
     * Returns the ID of the leader's term in which an entry of a durable group was ordered, or {@link #UNKNOWN} if the
     * entry is too old. Two logs that have the same term ID at an index are equal up to that index.
     */
    public long termIdAt(long index) {
        Map.Entry<Long, Long> term = termIds.floorEntry(index);
        return term == null ? UNKNOWN : term.getValue();
    }

    /** Records that the entries from the given index on were ordered in a new term. */
    public void termBegins(long index, long epoch, long term) {
        termIds.put(index, mix(mix(epoch) + term));
        if (termIds.size() > TERMS_KEPT) {
            termIds.pollFirstEntry();
        }
    }

    /** Returns the timeline of the view with which the group was bootstrapped. */
    public long origin() {
        return origin;
    }

    /**
     * Returns the latest time at which the group was bootstrapped or {@linkplain Timelines#restartsAfter restarted}.
     * Revisions and fencing tokens continue from it.
     */
    public long restartMillis() {
        return restartMillis;
    }

    /** Returns how many user entries the group has ordered. */
    public long entries() {
        return entries;
    }

    /** Increments the count of user entries. Called when a user entry was applied. */
    public void applied() {
        entries++;
    }

    /**
     * Returns a digest of all blocks and views so far. The digest of the views alone does not identify a state, because
     * two sides can order different blocks within one view.
     */
    public long history() {
        return history;
    }

    /**
     * Adds an applied block to the digest of the history. A member uses each sequence number only once, so the numbers
     * identify the block's content.
     */
    void ordered(int origin, long firstSeq, int count) {
        history = mix(mix(history + firstSeq) + ((long) origin << Integer.SIZE | count));
    }

    /** Starts the history of a group that was bootstrapped with the given view. */
    public void bootstrap(View view) {
        origin = view.timeline();
        restartMillis = Timelines.startMillis(origin);
        entries = 0;
        java.util.Arrays.fill(digests, UNKNOWN);
        digests[(int) (view.number() % KEPT)] = digest(1, view);
        number = view.number();
        minorities = 0;
        history = digestAt(number);
        termIds.clear();
        termIds.put(view.index(), history);
    }

    /**
     * Returns one bit for each of the last 64 views, with the lowest bit for the current view. A bit is 1 if that view
     * kept at most half of the members of the previous view, because the other members had left or were presumed dead.
     */
    public long minorities() {
        return minorities;
    }

    /** Adds a view change to the history. */
    public void install(View from, View view) {
        long last = digestAt(view.number() - 1);
        long stayed = from.members().stream().filter(m -> view.contains(m.id())).count();
        minorities = minorities << 1 | (2 * stayed <= from.size() ? 1 : 0);
        number = view.number();
        digests[(int) (number % KEPT)] = digest(last, view);
        history = digest(history, view);
        if (Timelines.restartsAfter(view, from.timeline())) {
            restartMillis = Math.max(restartMillis, Timelines.startMillis(view.timeline()));
        }
    }

    /**
     * Returns a digest of all views up to the view with the given number, or {@link #UNKNOWN} if that view is in the
     * future or too old.
     */
    public long digestAt(long view) {
        return view > number || view <= number - KEPT || view < 0 ? UNKNOWN : digests[(int) (view % KEPT)];
    }

    private static long digest(long last, View view) {
        long digest = mix(last + view.timeline());
        digest = mix(digest + view.number());
        digest = mix(digest + view.index());
        for (Member member : view.members()) {
            digest = mix(digest + member.name().hashCode());
            digest = mix(digest + member.id().incarnation());
        }
        return digest == UNKNOWN ? 1 : digest;
    }

    /** Mixes the bits of a value with the finalizer of SplitMix64 (Steele, Lea, Flood 2014). */
    private static long mix(long seed) {
        long z = seed + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    public void write(ByteWriter out) {
        out.putLong(origin).putLong(entries).putLong(number).putLong(minorities).putLong(history);
        for (long digest : digests) {
            out.putLong(digest);
        }
        out.putLong(restartMillis).putInt(termIds.size());
        termIds.forEach((index, id) -> out.putLong(index).putLong(id));
    }

    /** Replaces the content of this lineage with the lineage in the input. */
    public void read(ByteReader in) {
        origin = in.getLong();
        entries = in.getLong();
        number = in.getLong();
        minorities = in.getLong();
        history = in.getLong();
        for (int i = 0; i < KEPT; i++) {
            digests[i] = in.getLong();
        }
        restartMillis = in.getLong();
        termIds.clear();
        for (int left = in.getInt(0, TERMS_KEPT); left > 0; left--) {
            termIds.put(in.getLong(), in.getLong());
        }
    }
}
