package org.consort.spring.boot;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.aopalliance.intercept.MethodInvocation;
import org.consort.objects.Grant;

/** One period of leadership, and the calls of {@link IfLeader} methods that run in it. Thread-safe. */
final class Term {

    private final Grant grant;
    private final Lock lock = new ReentrantLock();
    private final Condition returned = lock.newCondition();
    /** A thread is listed once for each nested call. */
    private final List<Thread> callers = new ArrayList<>();

    private boolean isClosed;

    Term(Grant grant) {
        this.grant = grant;
    }

    /** Proceeds with a call. Returns false if the term is over. */
    boolean call(MethodInvocation invocation) throws Throwable {
        if (!enter()) {
            return false;
        }
        try {
            invocation.proceed();
            return true;
        } finally {
            locked(() -> {
                callers.remove(Thread.currentThread());
                returned.signalAll();
            });
        }
    }

    /** Whether the end of this term waits for the current thread. */
    boolean isInCall() {
        lock.lock();
        try {
            return callers.contains(Thread.currentThread());
        } finally {
            lock.unlock();
        }
    }

    private boolean enter() {
        Thread thread = Thread.currentThread();
        lock.lock();
        try {
            // A call that is allowed to finish needs its nested calls.
            return grant.isValid() && (!isClosed || callers.contains(thread)) && callers.add(thread);
        } finally {
            lock.unlock();
        }
    }

    /** The end of this term no longer waits for the current thread. */
    void disregardCaller() {
        locked(() -> {
            callers.removeIf(Thread.currentThread()::equals);
            returned.signalAll();
        });
    }

    void interruptCalls() {
        locked(() -> callers.forEach(Thread::interrupt));
    }

    /** Refuses new calls, and waits for those that run. */
    void close() {
        locked(() -> {
            isClosed = true;
            while (!callers.isEmpty()) {
                returned.awaitUninterruptibly();
            }
        });
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
