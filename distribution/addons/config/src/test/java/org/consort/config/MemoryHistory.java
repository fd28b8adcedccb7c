package org.consort.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** A group's history without a database. Unlike the table, it also remembers the versions that it no longer serves. */
final class MemoryHistory {

    final List<Version> versions = new ArrayList<>();
    int keptVersions = History.KEPT_VERSIONS;
    private long revision;

    List<Version> of(String pid) {
        return versions.stream().filter(each -> each.pid().equals(pid)).toList();
    }

    Optional<Version> latest(String pid) {
        return of(pid).stream().reduce((older, newer) -> newer);
    }

    /** @param afterRequest runs before a member gets its response, and returns false to lose the response */
    History at(String member, BooleanSupplier afterRequest) {
        return new History() {
            @Override
            public CompletableFuture<List<Version>> read(Predicate<String> pids, ToLongFunction<String> after) {
                return respond(versions.stream()
                        .filter(each -> {
                            List<Version> all = of(each.pid());
                            int age = all.size() - 1 - all.indexOf(each);
                            return age == 0 || age < keptVersions && each.revision() > after.applyAsLong(each.pid());
                        })
                        .toList());
            }

            @Override
            public CompletableFuture<Optional<Version>> append(
                    String pid, Function<Optional<Version>, Optional<Version>> next) {
                try {
                    Optional<Version> added = next.apply(latest(pid))
                            .map(it -> new Version(pid, it.number(), it.isSeed(), it.values(), ++revision, member));
                    added.ifPresent(versions::add);
                    return respond(added);
                } catch (IllegalArgumentException e) {
                    return CompletableFuture.failedFuture(new IllegalStateException(e));
                }
            }

            @Override
            public boolean accepts(String writer) {
                return !writer.equals("stranger");
            }

            private <T> CompletableFuture<T> respond(T result) {
                return afterRequest.getAsBoolean()
                        ? CompletableFuture.completedFuture(result)
                        : CompletableFuture.failedFuture(new IllegalStateException("the outcome is unknown"));
            }
        };
    }
}
