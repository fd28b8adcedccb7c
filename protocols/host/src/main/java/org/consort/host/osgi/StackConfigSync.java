package org.consort.host.osgi;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.host.ConsortNode;
import org.consort.internal.Daemons;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a group's configuration and its stack in sync: a stack that is configured at this node is proposed to the
 * group, and the stack that the group runs on in the end is written to the configuration, whoever proposed it. It
 * writes on a separate thread.
 */
final class StackConfigSync {

    private static final Logger LOG = LoggerFactory.getLogger(StackConfigSync.class);

    /** What a change of the configuration requires. */
    public enum Change {
        /** Nothing: the group is not affected now. */
        NONE,
        /** The stack, and nothing else: it was proposed. */
        PROPOSED,
        /** More than the stack has changed: the group is joined again. */
        REJOIN
    }

    private final StackConfigWriter writer;
    private final ExecutorService thread;
    private GroupSettings configured;
    private Optional<Group> group = Optional.empty();
    /** Whether a stack is proposed and the outcome is not known yet. */
    private boolean open;
    /** The stack that was configured last since then. */
    private Optional<ProtocolStack> queuedStack = Optional.empty();
    /** Whether the configuration still has the proposed stack, so that the outcome has to be written in any case. */
    private boolean mustWrite;

    StackConfigSync(GroupSettings configured, StackConfigWriter writer) {
        this.configured = configured;
        this.writer = writer;
        this.thread = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> Daemons.create(task, "consort-" + configured.name() + "-configuration"));
    }

    /** The configured settings. */
    synchronized GroupSettings configured() {
        return configured;
    }

    /** The group was joined with the configured settings. */
    synchronized void joined(Group with) {
        group = Optional.of(with);
    }

    /** The group was left. */
    synchronized void left() {
        group = Optional.empty();
    }

    /** The configuration changed. */
    synchronized Change changed(GroupSettings next, List<String> protocols) {
        GroupSettings before = configured;
        boolean isIn = group.filter(StackConfigSync::isIn).isPresent();
        ProtocolStack wanted = ConfiguredStack.of(next);
        boolean isSame = isSameRest(before, next, protocols);
        if (!isSameButSeeds(next, protocols) || !isIn) {
            if (!next.seeds().equals(before.seeds()) && next.transport().equals(before.transport())) {
                // A node with the last copy postpones the rejoin until it has met the others, which may have moved.
                group.ifPresent(one -> changeSeeds(one, next));
            }
            configured = next;
            return next.equals(before) ? Change.NONE : Change.REJOIN;
        }
        Group in = group.get();
        if (!isSame) {
            if (!changeSeeds(in, next)) {
                return Change.NONE;
            }
            if (wanted.equals(ConfiguredStack.of(before))) {
                configured = next;
                return Change.NONE;
            }
        }
        boolean isOwn = writer.isOwn(wanted);
        if (!isOwn && open) {
            queuedStack = Optional.of(wanted);
            return Change.PROPOSED;
        }
        if (isOwn || wanted.equals(in.stack()) || wanted.equals(ConfiguredStack.of(before))) {
            configured = next;
            scheduleWrite();
            return Change.NONE;
        }
        propose(in, wanted);
        return Change.PROPOSED;
    }

    /** Returns false if the seeds are invalid. */
    private boolean changeSeeds(Group of, GroupSettings next) {
        LOG.info("group={} seeds={} previous={}", of.name(), next.seeds(), configured.seeds());
        try {
            ConsortNode.seeds(of, next.seeds());
            return true;
        } catch (IllegalArgumentException e) {
            LOG.error("CONSORT-H701 group={} its new seeds are not used: {}", of.name(), e.getMessage());
            return false;
        }
    }

    /** Whether a configuration differs from the present one in its stack and its seeds at most. */
    synchronized boolean isSameButSeeds(GroupSettings next, List<String> protocols) {
        return isSameRest(configured, next, protocols)
                || isSameRest(configured, next.seeds(configured.seeds().toArray(String[]::new)), protocols);
    }

    private void propose(Group in, ProtocolStack wanted) {
        LOG.info("group={} configured=\"{}\" is proposed to replace \"{}\"", in.name(), wanted, in.stack());
        open = true;
        var unused = Outcome.of(in.changeStack(wanted)).thenAccept(outcome -> concluded(in, wanted, outcome));
    }

    /** A user who configures another transport may leave the seeds as they are: addresses on the previous one. */
    private static boolean isSameRest(GroupSettings before, GroupSettings next, List<String> protocols) {
        GroupSettings rest = ConfiguredStack.rest(before, protocols);
        return ConfiguredStack.rest(next, protocols).equals(rest)
                || ConfiguredStack.rest(next.transport(before.transport()), protocols)
                        .equals(rest);
    }

    static boolean isIn(Group one) {
        return one.state() == Group.State.ACTIVE || one.state() == Group.State.BLOCKED;
    }

    private void concluded(Group in, ProtocolStack wanted, Outcome<StackChangeResult> outcome) {
        if (outcome instanceof Outcome.Failure<?> failure) {
            LOG.warn(
                    "CONSORT-H705 group={} configured=\"{}\" refused=\"{}\"; the configuration is reset to \"{}\"",
                    in.name(),
                    wanted,
                    failure.detail(),
                    in.stack());
        }
        synchronized (this) {
            Optional<ProtocolStack> next = queuedStack.filter(stack -> !stack.equals(in.stack()));
            queuedStack = Optional.empty();
            open = false;
            mustWrite = true;
            next.ifPresent(stack -> propose(in, stack));
        }
        scheduleWrite();
    }

    /** Updates the configuration if the group runs on another stack than it says. */
    void scheduleWrite() {
        try {
            thread.execute(this::writeStack);
        } catch (RejectedExecutionException e) {
            LOG.debug("this node is leaving the group", e);
        }
    }

    private void writeStack() {
        Optional<Group> in;
        GroupSettings before;
        boolean force;
        synchronized (this) {
            // A proposed stack stays in the configuration until the outcome is known.
            in = group.filter(one -> !open && isIn(one));
            before = configured;
            force = mustWrite && in.isPresent();
            mustWrite &= !force;
        }
        if (in.isEmpty() || !force && in.get().stack().equals(ConfiguredStack.of(before))) {
            return;
        }
        ProtocolStack stack = in.get().stack();
        LOG.info(
                "group={} runs on \"{}\"; its configuration said \"{}\" and has been updated",
                before.name(),
                stack,
                ConfiguredStack.of(before));
        try {
            GroupSettings after = writer.writeStack(before, stack, force);
            synchronized (this) {
                configured = configured.equals(before) ? after : configured;
            }
        } catch (IOException | RuntimeException e) {
            LOG.error("CONSORT-H706 group={} its configuration can't be updated to \"{}\"", before.name(), stack, e);
        }
    }

    /** Ends its thread. */
    void close() {
        thread.shutdown();
    }
}
