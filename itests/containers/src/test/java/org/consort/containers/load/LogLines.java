package org.consort.containers.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.consort.control.ChangeExecution;
import org.consort.control.Handler;
import org.consort.control.InlineHandler;

/** A handler that records all submitted lines in log order. */
final class LogLines implements InlineHandler {

    private final List<String> lines = new ArrayList<>();
    private int adopted;

    @Override
    public synchronized ByteBuffer apply(ChangeExecution execution) {
        lines.add(
                StandardCharsets.UTF_8.decode(execution.argument().duplicate()).toString());
        return Handler.EMPTY;
    }

    @Override
    public synchronized ByteBuffer snapshot() {
        return StandardCharsets.UTF_8.encode(String.join("\n", lines));
    }

    @Override
    public synchronized void restore(ByteBuffer state) {
        String text = StandardCharsets.UTF_8.decode(state).toString();
        lines.clear();
        adopted++;
        if (!text.isEmpty()) {
            lines.addAll(List.of(text.split("\n")));
        }
    }

    synchronized List<String> all() {
        return List.copyOf(lines);
    }

    /** Returns how many times the state was restored from a snapshot. */
    synchronized int adopted() {
        return adopted;
    }
}
