package org.consort.database;

import org.consort.Receipt;

/**
 * A lock that was granted. It contains a fencing token: of two conflicting locks, the later one has the greater token.
 * A resource outside the group can therefore reject any request with a smaller token than the greatest token that the
 * resource has seen. The database itself rejects writes under a lock that is no longer held.
 *
 * @param lock the lock's ID, which is the log index of the request
 * @param token the fencing token, which is the log position of the grant, with {@link ExtendedDatabase#tokenBase} added
 *     to both the epoch and the index. The index alone is a fencing token too
 */
public record LockHandle(long lock, Receipt token) {}
