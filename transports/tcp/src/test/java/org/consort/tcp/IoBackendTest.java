package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IoBackendTest {

    /**
     * An {@code OutOfMemoryError} that cannot even be logged: its {@code getMessage} throws another such error, as if
     * the heap were still full.
     */
    private static final class HeapFull extends OutOfMemoryError {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new OutOfMemoryError();
        }
    }

    @Test
    void event_loop_keeps_running_after_a_task_throws_an_out_of_memory_error() throws Exception {
        EventLoop loop = IoBackend.NIO.newLoop(Thread::new);
        try {
            loop.execute(() -> {
                throw new HeapFull();
            });

            assertFalse(loop.submit(loop::isShuttingDown).get());
            assertEquals(1, loop.submit(() -> 1).get());
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
