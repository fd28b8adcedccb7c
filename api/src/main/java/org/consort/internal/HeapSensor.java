package org.consort.internal;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;

/**
 * Detects that the heap has been full, whichever thread got the error. The JVM clears all soft references before it
 * throws an {@code OutOfMemoryError}. It also clears those that were not used for long, so ask the sensor every few
 * seconds. It may report a heap that was only nearly full, or that was collected twice after a long rest.
 */
public final class HeapSensor {

    private static final long CALM_MILLIS = 500;

    private final ReferenceQueue<Object> cleared = new ReferenceQueue<>();

    private volatile SoftReference<Object> room = new SoftReference<>(new Object(), cleared);
    private volatile boolean wasFull;

    /** Returns true if the heap has been full since this sensor was created. May be called from any thread. */
    public boolean hasBeenFull() {
        return room.get() == null || wasFull;
    }

    /** Returns true if the heap has been full since this method last returned true. Only one thread may call it. */
    public boolean hasFilledAgain() {
        if (room.get() != null) {
            return false;
        }
        wasFull = true;
        // Keeps the cleared reference from ending the next wait.
        cleared.poll();
        room = new SoftReference<>(new Object(), cleared);
        return true;
    }

    /**
     * Waits until the heap has been full once more, and has then had room for half a second, so that a repair is
     * unlikely to fail halfway. Only one thread may call this method.
     *
     * @return false if the heap has not been full within this time
     */
    public boolean awaitRecovery(long millis) throws InterruptedException {
        boolean hasFilled = false;
        while (awaitFull(hasFilled ? CALM_MILLIS : millis)) {
            hasFilled = true;
        }
        return hasFilled;
    }

    private boolean awaitFull(long millis) throws InterruptedException {
        if (room.get() != null) {
            cleared.remove(millis);
        }
        return hasFilledAgain();
    }
}
