package org.consort.database;

import org.consort.Receipt;

/**
 * The proof that a lock was granted. Its token is a fencing token: of two owners that exclude each other, the later one has
 * the greater token. So a resource outside the group can refuse any request whose token is smaller than one that it has
 * seen. The database itself refuses writes under a grant that is no longer held.
 *
 * @param lock names the request: the index of its entry
 * @param token where it was granted
 */
public record LockHandle(long lock, Receipt token) {}
