package com.example.counter;

import java.util.concurrent.CompletableFuture;

/** A number that all members of a group share. Users get it with {@code group.get(Counter.class)}. Thread-safe. */
public interface Counter {

    /** Adds to the number at every member. Returns the new number. */
    CompletableFuture<Long> add(long amount);

    /** The number at this member. It is an older one if this member is behind the others. */
    long here();
}
