package org.consort.database;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.Provisional;
import org.consort.Receipt;

/**
 * A lock that is held, delayed or waited for.
 *
 * @param lock the lock's ID, which is the log index of the request
 * @param owner a number that identifies the owner; locks of the same owner have the same number
 * @param member the member that holds the lock or waits for it
 * @param token the fencing token; empty until the lock is granted
 * @param scopes the key ranges that the lock covers
 * @param waitsFor the IDs of the locks that block this request
 * @param delay if the lock is {@linkplain Database#lock delayed}, the time after which it passes on unless it is
 *     released earlier
 */
@Provisional
public record LockInfo(
        long lock,
        long owner,
        MemberId member,
        Optional<Receipt> token,
        List<LockRequest.Scope> scopes,
        List<Long> waitsFor,
        Optional<Duration> delay) {

    /** Copies the lists. */
    public LockInfo {
        scopes = List.copyOf(scopes);
        waitsFor = List.copyOf(waitsFor);
    }
}
