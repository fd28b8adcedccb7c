package org.consort.database;

import java.time.Duration;
import java.util.List;

/**
 * The state of a lease. See {@link Database#grantLease(String, Duration)}.
 *
 * @param id its ID, which is unique in its table
 * @param timeToLive how long it lasts after each renewal
 * @param remaining how long it lasts if it is not renewed, in steps of 100 ms
 * @param keys the keys of its rows, in order
 */
public record LeaseInfo(long id, Duration timeToLive, Duration remaining, List<Key> keys) {

    /** Copies the list. */
    public LeaseInfo {
        keys = List.copyOf(keys);
    }
}
