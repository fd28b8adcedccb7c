package org.consort.services.machine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Decides the results of calls from the replicas' votes, in the order of the calls (output voting; Schneider 1990, §4).
 * No caller gets a result before it is confirmed here. So the log has a digest of every acknowledged result, and each
 * object that executes the call later is checked against it. Replicated state; group's thread.
 *
 * <p>The digest of a majority of the serving replicas is confirmed. The longest-serving replica breaks a tie. A vote
 * counts only if its replica has agreed with all earlier results.
 */
final class ResultVotes {

    private record Poll(ServiceOperation call, Map<MemberId, Vote> votes) {}

    private final NavigableMap<Long, Poll> open = new TreeMap<>();
    private long openBytes;
    private long confirmedIndex;
    private long digest;

    /** The index of the last confirmed call. */
    long confirmedIndex() {
        return confirmedIndex;
    }

    /** The digest of the last confirmed call. */
    long digest() {
        return digest;
    }

    boolean isConfirmedThrough(long index) {
        return open.isEmpty() || open.firstKey() > index;
    }

    boolean isFull() {
        return open.size() >= Limits.UNCONFIRMED_CALLS || openBytes >= Limits.UNCONFIRMED_BYTES;
    }

    void open(ServiceOperation call) {
        open.put(call.index(), new Poll(call, new TreeMap<>()));
        openBytes += call.size();
    }

    void add(MemberId voter, Vote vote) {
        Poll poll = open.get(vote.call());
        if (poll != null) {
            poll.votes().put(voter, vote);
        }
    }

    /**
     * Confirms all calls that have enough votes.
     *
     * @param replicas those that serve, longest-serving first
     * @return whether any call was confirmed
     */
    boolean count(List<MemberId> replicas) {
        long before = confirmedIndex;
        while (!open.isEmpty()) {
            Poll poll = open.firstEntry().getValue();
            OptionalLong result = result(poll, replicas);
            if (result.isEmpty()) {
                break;
            }
            open.pollFirstEntry();
            openBytes -= poll.call().size();
            confirmedIndex = poll.call().index();
            digest = result.getAsLong();
            poll.call().confirm(digest);
        }
        return confirmedIndex != before;
    }

    private OptionalLong result(Poll poll, List<MemberId> replicas) {
        if (replicas.isEmpty()) {
            // Nobody is left to contradict. The last checkpoint of a withdrawn object may include these calls.
            return poll.votes().values().stream()
                    .filter(vote -> vote.before() == digest)
                    .mapToLong(Vote::digest)
                    .findFirst();
        }
        Map<Long, Integer> counts = new HashMap<>();
        int voters = 0;
        for (MemberId replica : replicas) {
            Vote vote = poll.votes().get(replica);
            if (vote != null && vote.before() == digest) {
                voters++;
                if (2 * counts.merge(vote.digest(), 1, Integer::sum) > replicas.size()) {
                    return OptionalLong.of(vote.digest());
                }
            }
        }
        Vote oldest = poll.votes().get(replicas.get(0));
        if (oldest == null || oldest.before() != digest) {
            return OptionalLong.empty();
        }
        boolean decides = voters == replicas.size() || 2 * counts.getOrDefault(oldest.digest(), 0) == replicas.size();
        return decides ? OptionalLong.of(oldest.digest()) : OptionalLong.empty();
    }

    /** Forgets the calls that are not confirmed, and returns their indexes. */
    List<Long> discardOpen() {
        List<Long> calls = List.copyOf(open.keySet());
        open.clear();
        openBytes = 0;
        return calls;
    }

    void save(ByteWriter out) {
        out.putLong(confirmedIndex).putLong(digest);
        for (Poll poll : open.values()) {
            out.putList(poll.votes().entrySet(), (to, each) -> each.getValue().writeTo(to.putId(each.getKey())));
        }
    }

    void restore(ByteReader in, List<ServiceOperation> operations) {
        confirmedIndex = in.getLong();
        digest = in.getLong();
        for (ServiceOperation operation : operations) {
            if (!operation.isConfirmed()) {
                open(operation);
                for (int left = in.count(Integer.MAX_VALUE, Long.BYTES); left > 0; left--) {
                    add(in.getId(), Vote.read(in));
                }
            }
        }
    }
}
