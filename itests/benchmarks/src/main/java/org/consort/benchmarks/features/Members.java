package org.consort.benchmarks.features;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One object for each member of a group. The leader's is the first, if the product has a leader. */
record Members<T>(List<T> all) {

    Members {
        all = List.copyOf(all);
    }

    /** Returns the numbers of this many members. */
    static Members<Integer> numbers(int count) {
        return new Members<>(IntStream.range(0, count).boxed().toList());
    }

    /** Returns the index of a caller's member. Callers are spread evenly, and a single caller is not at the leader. */
    static int indexOf(int caller, int members) {
        return (caller + 1) % members;
    }

    /** Returns the object of a caller's member. */
    T at(int caller) {
        return all.get(indexOf(caller, all.size()));
    }

    T first() {
        return all.get(0);
    }

    int size() {
        return all.size();
    }

    <R> Members<R> map(Function<? super T, ? extends R> function) {
        return new Members<>(all.stream().<R>map(function).toList());
    }

    /** Returns the same objects with the leader's first. */
    Members<T> leaderFirst(Predicate<T> isLeader) {
        Map<Boolean, List<T>> roles = all.stream().collect(Collectors.partitioningBy(isLeader));
        return new Members<>(Stream.of(true, false)
                .flatMap(role -> roles.getOrDefault(role, List.of()).stream())
                .toList());
    }

    /** Starts an operation at every member, and then waits for all of them. */
    void awaitAll(Function<? super T, CompletableFuture<?>> operation) {
        CompletableFuture<?>[] pending = new CompletableFuture<?>[all.size()];
        Arrays.setAll(pending, member -> operation.apply(all.get(member)));
        CompletableFuture.allOf(pending).join();
    }
}
