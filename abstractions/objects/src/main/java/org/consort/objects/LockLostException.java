package org.consort.objects;

/**
 * Thrown when a thread had acquired a {@link DistributedLock} but its {@link Grant} was lost. Another thread may have
 * held the lock since then.
 */
public final class LockLostException extends IllegalMonitorStateException {

    private static final long serialVersionUID = 1L;

    LockLostException(String message) {
        super(message);
    }
}
