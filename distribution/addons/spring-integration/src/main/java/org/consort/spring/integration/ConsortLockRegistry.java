package org.consort.spring.integration;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.UUID;
import org.consort.Group;
import org.consort.objects.DistributedLock;
import org.consort.objects.LockLostException;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Provides the {@link DistributedLock}s of a group to Spring Integration. Thread-safe.
 *
 * <p>A lock is held for as long as its member is in the group, so there is no time to live to renew, and no cache to
 * expire. A holder that was cut off gets a {@link LockLostException} when it unlocks, or locks again.
 */
public final class ConsortLockRegistry implements LockRegistry {

    private static final int NAME_LIMIT_BYTES = 256;

    private final Group group;

    /** Creates a registry. All registries of a group share their locks. */
    public ConsortLockRegistry(Group group) {
        this.group = Objects.requireNonNull(group, "group");
    }

    /**
     * Returns the lock of this name. A key that is not a valid name, for example because it exceeds 256 bytes, is
     * replaced with its hash.
     *
     * @throws IllegalArgumentException if the key is not a string. Other objects are rejected because their string form
     *     may differ between processes
     */
    @Override
    public DistributedLock obtain(Object key) {
        if (!(key instanceof String name)) {
            throw new IllegalArgumentException("invalid lock key " + key + ": use a String");
        }
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        boolean isValid = bytes.length > 0 && bytes.length <= NAME_LIMIT_BYTES && name.indexOf('\0') < 0;
        return DistributedLock.of(
                group, isValid ? name : UUID.nameUUIDFromBytes(bytes).toString());
    }
}
