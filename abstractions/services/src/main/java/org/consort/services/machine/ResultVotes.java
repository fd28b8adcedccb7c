package org.consort.services.machine;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * Decides the results of calls from the replicas' votes, in the order of the calls (output voting; Schneider 1990, §4).
 * No caller gets a result before it is confirmed here. The log therefore has a digest of every acknowledged result, and
 * each object that executes the call later is checked against it. This is replicated state, accessed only on the
 * group's thread.
 *
 * <p>A digest is confirmed when a majority of the serving replicas has voted for it. The longest-serving replica breaks
 * a tie. A vote counts only if its replica has agreed with all earlier results.
 */
final class ResultVotes {

    private record Poll(ServiceOperation call, Map<MemberId, Vote> votes) {}

    private final NavigableMap<Long, Poll> open = new TreeMap<>();
    private long openBytes;
    private long confirmedIndex;
    private long digest;

    /** Returns the log index of the last call whose result the replicas' votes have confirmed. */
    long confirmedIndex() {
        return confirmedIndex;
    }

    /** Returns the hash of the results of all calls up to the last confirmed call. */
    long digest() {
        return digest;
    }

    boolean isConfirmedThrough(long index) {
        return open.isEmpty() || open.firstKey() > index;
    }

    boolean isFull() {
        return open.size() >= Limits.UNCONFIRMED_CALLS || openBytes >= Limits.UNCONFIRMED_BYTES;
    }

    boolean isHalfFull() {
        return open.size() >= Limits.UNCONFIRMED_CALLS / 2 || openBytes >= Limits.UNCONFIRMED_BYTES / 2;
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
     * @param replicas the serving replicas, longest-serving first
     * @param staying the serving replicas that are not leaving. Their votes alone can decide a call; see
     *     {@link Departures}
     * @param confirmed receives the index of each confirmed call, and a member that has voted for its result
     * @return whether any call was confirmed
     */
    boolean count(List<MemberId> replicas, List<MemberId> staying, BiConsumer<Long, MemberId> confirmed) {
        long before = confirmedIndex;
        while (!open.isEmpty()) {
            Poll poll = open.firstEntry().getValue();
            Optional<MemberId> winner = winner(poll, replicas);
            if (winner.isEmpty() && !staying.isEmpty() && staying.size() < replicas.size()) {
                winner = winner(poll, staying);
            }
            if (winner.isEmpty()) {
                break;
            }
            open.pollFirstEntry();
            openBytes -= poll.call().size();
            confirmedIndex = poll.call().index();
            digest = requireNonNull(poll.votes().get(winner.get())).digest();
            poll.call().confirm(digest);
            confirmed.accept(confirmedIndex, winner.get());
        }
        return confirmedIndex != before;
    }

    /** Returns a member that voted for the winning result, or empty if more votes are needed. */
    private Optional<MemberId> winner(Poll poll, List<MemberId> replicas) {
        if (replicas.isEmpty()) {
            // No serving replica is left to disagree, so any valid vote wins. The final checkpoint of a withdrawn
            // object may include these calls.
            return poll.votes().keySet().stream()
                    .filter(voter -> validVote(poll, voter) != null)
                    .findFirst();
        }
        Map<Long, Integer> counts = new HashMap<>();
        int voters = 0;
        for (MemberId replica : replicas) {
            Vote vote = validVote(poll, replica);
            if (vote != null) {
                voters++;
                if (2 * counts.merge(vote.digest(), 1, Integer::sum) > replicas.size()) {
                    return Optional.of(replica);
                }
            }
        }
        Vote oldest = validVote(poll, replicas.get(0));
        boolean breaksTie = oldest != null
                && (voters == replicas.size() || 2 * counts.getOrDefault(oldest.digest(), 0) == replicas.size());
        return breaksTie ? Optional.of(replicas.get(0)) : Optional.empty();
    }

    private @Nullable Vote validVote(Poll poll, MemberId voter) {
        Vote vote = poll.votes().get(voter);
        return vote != null && vote.before() == digest ? vote : null;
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
