package org.consort.simulation;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.testkit.sim.Application;

/**
 * Every process submits messages and listens for them. The checker requires that each message has the same predecessor
 * at all listeners, unless a listener was notified of a gap in between.
 */
final class ListenerWorkload implements Application {

    private static final long PAUSE_MILLIS = 25;
    private static final String BEGINNING = "the beginning of the log";

    private record Predecessor(String message, String listener) {}

    private final UnaryOperator<GroupListener> flaw;
    private final Map<String, Predecessor> predecessors = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private long submitted;
    private boolean isHealed;

    /**
     * Creates the workload.
     *
     * @param flaw wraps each listener, so that a test can plant a bug between the group and the listener
     */
    ListenerWorkload(UnaryOperator<GroupListener> flaw) {
        this.flaw = flaw;
    }

    @Override
    public void started(Process process) {
        process.group().listen(flaw.apply(new Checker(process.name())));
        submitLater(process);
    }

    private void submitLater(Process process) {
        process.after(PAUSE_MILLIS, () -> {
            if (isHealed) {
                return;
            }
            if (process.group().state() == Group.State.ACTIVE) {
                // The outcome does not matter: only messages that a listener gets are checked.
                process.group().submit(StandardCharsets.UTF_8.encode("message " + ++submitted));
            }
            submitLater(process);
        });
    }

    @Override
    public void healed() {
        isHealed = true;
    }

    Optional<String> violation() {
        return violations.stream().findFirst();
    }

    private final class Checker implements GroupListener {
        private final String node;

        /** The previous message that this listener received; empty after a gap. */
        private Optional<String> previous = Optional.of(BEGINNING);

        Checker(String node) {
            this.node = node;
        }

        @Override
        public void onGap(long afterIndex, long toIndex) {
            previous = Optional.empty();
        }

        @Override
        public void onMessage(Message message) {
            // Each payload is unique, and so identifies the message. The epoch does not: a forced member delivers its
            // undelivered entries in the next epoch, while another timeline may have delivered them in the old epoch.
            String text = StandardCharsets.UTF_8.decode(message.payload()) + " at "
                    + message.receipt().index();
            previous.ifPresent(before -> {
                Predecessor known = predecessors.computeIfAbsent(text, first -> new Predecessor(before, node));
                if (!known.message().equals(before)) {
                    violations.add("without a gap, " + text + " follows " + before + " at " + node + ", but "
                            + known.message() + " at " + known.listener());
                }
            });
            previous = Optional.of(text);
        }
    }
}
