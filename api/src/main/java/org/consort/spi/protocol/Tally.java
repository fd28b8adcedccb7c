package org.consort.spi.protocol;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Collected answers to a vote, possibly from only some of the members. The model that started the vote merges the
 * tallies.
 *
 * @param voteId identifies the vote
 * @param answers the read-only answers, keyed and sorted by the ordinal of the member that answered
 */
public record Tally(long voteId, Map<Integer, ByteBuffer> answers) {

    /** Maximum size of an answer, in bytes. For a larger result, answer with its digest. */
    public static final int ANSWER_LIMIT = 1 << 10;

    /** Copies the map and sorts it, so that a model iterates over the answers in the same order at every member. */
    public Tally {
        answers = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(answers)));
    }
}
