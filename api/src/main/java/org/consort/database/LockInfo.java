package org.consort.database;

import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.Provisional;
import org.consort.Receipt;

/**
 * A lock that is held or waited for.
 *
 * @param lock the lock's ID, which is the log index of the request
 * @param owner a number that identifies the owner; locks of the same owner have the same number
 * @param member the member that holds the lock or waits for it
 * @param token the fencing token; empty until the lock is granted
 * @param scopes the key ranges that the lock covers
 * @param waitsFor the IDs of the locks that block this request
 */
@Provisional
public record LockInfo(
        long lock,
        long owner,
        MemberId member,
        Optional<Receipt> token,
        List<LockRequest.Scope> scopes,
        List<Long> waitsFor) {

    /** Copies the lists. */
    public LockInfo {
        scopes = List.copyOf(scopes);
        waitsFor = List.copyOf(waitsFor);
    }
}
