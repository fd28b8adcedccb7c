package org.consort.services.replication;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** The reports of the replicas: how far they are, and the digests of their results. */
final class ReplicaReports {

    /** Maximum number of replicas in a saved state. */
    static final int REPLICAS = 1 << 12;

    /** Number of marks for which reports are kept: the last ones. */
    private static final int MARKS = 64;

    /** The digests that the replicas have reported for one mark. A replica whose digest was found wrong is removed. */
    private static final class Poll {
        final TreeMap<MemberId, Long> votes = new TreeMap<>();
    }

    private final TreeMap<Long, Poll> polls = new TreeMap<>();

    /** Number of calls that each replica had executed at its last report, or when it began to serve. */
    private final TreeMap<MemberId, Long> progress = new TreeMap<>();

    private ComparisonMarks.Mark released = ComparisonMarks.Mark.NONE;

    /** The last mark that any replica has reached. */
    ComparisonMarks.Mark released() {
        return released;
    }

    /** Adds a report. Returns the replicas whose results are known to be wrong now. */
    List<MemberId> add(MemberId by, ComparisonMarks.Mark mark, Digest digest, List<MemberId> replicas) {
        progress.merge(by, mark.calls(), Math::max);
        if (mark.calls() > released.calls()) {
            released = mark;
        }
        if (!digest.whole()) {
            return List.of();
        }
        Poll poll = polls.computeIfAbsent(mark.calls(), calls -> new Poll());
        poll.votes.put(by, digest.value());
        if (polls.size() > MARKS) {
            polls.pollFirstEntry();
        }
        return diverged(poll, replicas);
    }

    /**
     * The digest of the majority of replicas is right. If all have reported and there is no majority, that of the
     * longest-serving replica is.
     */
    private static List<MemberId> diverged(Poll poll, List<MemberId> replicas) {
        Map<Long, Integer> counts = new HashMap<>();
        Long right = null;
        for (long vote : poll.votes.values()) {
            if (2 * counts.merge(vote, 1, Integer::sum) > replicas.size()) {
                right = vote;
            }
        }
        if (right == null && poll.votes.size() == replicas.size()) {
            right = poll.votes.get(replicas.get(0));
        }
        List<MemberId> wrong = new ArrayList<>();
        for (MemberId each : List.copyOf(poll.votes.keySet())) {
            if (right != null && !right.equals(poll.votes.get(each))) {
                wrong.add(each);
                poll.votes.remove(each);
            }
        }
        return wrong;
    }

    /** The replicas that are more than this many calls behind the fastest. */
    List<MemberId> behind(long calls, List<MemberId> replicas) {
        return replicas.stream()
                .filter(each -> released.calls() - progress.getOrDefault(each, 0L) > calls)
                .toList();
    }

    /** The replicas have changed. A new one counts as up to date. */
    void replicas(List<MemberId> replicas, long calls) {
        progress.keySet().retainAll(replicas);
        polls.values().forEach(poll -> poll.votes.keySet().retainAll(replicas));
        polls.values().removeIf(poll -> poll.votes.isEmpty());
        replicas.forEach(each -> progress.putIfAbsent(each, calls));
    }

    void save(ByteWriter out) {
        ComparisonMarks.write(out, released);
        write(out, progress);
        out.putInt(polls.size());
        for (Map.Entry<Long, Poll> each : polls.entrySet()) {
            out.putLong(each.getKey());
            write(out, each.getValue().votes);
        }
    }

    void restore(ByteReader in) {
        released = ComparisonMarks.read(in);
        read(in, progress);
        for (int left = in.getInt(0, MARKS); left > 0; left--) {
            Poll poll = new Poll();
            polls.put(in.getLong(), poll);
            read(in, poll.votes);
        }
    }

    private static void write(ByteWriter out, Map<MemberId, Long> values) {
        out.putInt(values.size());
        values.forEach((member, value) -> out.putId(member).putLong(value));
    }

    private static void read(ByteReader in, Map<MemberId, Long> values) {
        for (int left = in.getInt(0, REPLICAS); left > 0; left--) {
            values.put(in.getId(), in.getLong());
        }
    }
}
