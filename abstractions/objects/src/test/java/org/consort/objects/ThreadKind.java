package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Stream;

/** The kinds of thread from which an application may call the distributed objects. */
enum ThreadKind {
    PLAIN,
    COMMON_POOL,
    PRIVATE_POOL,
    VIRTUAL;

    private static final ForkJoinPool POOL = new ForkJoinPool(8);

    static List<ThreadKind> available() {
        return Stream.of(values())
                .filter(kind -> kind != VIRTUAL || Runtime.version().feature() >= 21)
                .toList();
    }

    void execute(Runnable task) {
        switch (this) {
            case PLAIN -> Threads.daemon("caller", task).start();
            case COMMON_POOL -> ForkJoinPool.commonPool().execute(task);
            case PRIVATE_POOL -> POOL.execute(task);
            case VIRTUAL ->
                assertDoesNotThrow(() -> Thread.class
                        .getMethod("startVirtualThread", Runnable.class)
                        .invoke(null, task));
        }
    }
}
