package com.example.counter;

import java.util.concurrent.CompletableFuture;

/** A number that all members of a group share. Users get it with {@code group.get(Counter.class)}. Thread-safe. */
public interface Counter {

    /** Adds the amount to the number at every member, and returns the new number. */
    CompletableFuture<Long> add(long amount);

    /** Returns this member's copy of the number. The copy is stale if this member lags behind the other members. */
    long here();
}
