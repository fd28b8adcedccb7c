package org.consort.spring.boot;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.aopalliance.intercept.MethodInvocation;
import org.consort.Registration;
import org.consort.objects.Grant;

/** One period of leadership, and the calls of {@link IfLeader} methods that run in it. Thread-safe. */
final class Term {

    private final Grant grant;
    private final Lock lock = new ReentrantLock();
    private final Condition returned = lock.newCondition();
    /** The threads that are running a call in this term. A thread is listed once for each nested call. */
    private final List<Thread> callers = new ArrayList<>();

    private boolean isClosed;

    Term(Grant grant) {
        this.grant = grant;
    }

    /** Proceeds with a call and returns true, or returns false without calling if the term is over. */
    boolean call(MethodInvocation invocation) throws Throwable {
        if (!enter()) {
            return false;
        }
        try (Registration unused = grant.fenceThisThread()) {
            invocation.proceed();
            return true;
        } finally {
            locked(() -> {
                callers.remove(Thread.currentThread());
                returned.signalAll();
            });
        }
    }

    /**
     * Returns true if the current thread is running a call in this term, so that the term cannot end before that call
     * returns.
     */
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
            // After the term is closed, a call that is still running may make nested calls, because it needs them to
            // finish.
            return grant.isValid() && (!isClosed || callers.contains(thread)) && callers.add(thread);
        } finally {
            lock.unlock();
        }
    }

    /** Stops tracking the current thread's calls, so that the end of this term no longer waits for them. */
    void disregardCaller() {
        locked(() -> {
            callers.removeIf(Thread.currentThread()::equals);
            returned.signalAll();
        });
    }

    void interruptCalls() {
        locked(() -> callers.forEach(Thread::interrupt));
    }

    /** Rejects new calls, and waits for the running calls to return. */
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
