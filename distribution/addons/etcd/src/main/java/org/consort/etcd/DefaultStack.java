package org.consort.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.internal.PlainTextLogger;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;

/**
 * Switches a container's group to a stack that is as durable as etcd, unless a stack has been chosen for the group
 * explicitly.
 */
final class DefaultStack {

    private static final Logger LOG = PlainTextLogger.of(DefaultStack.class);
    private static final ProtocolStack DURABLE = ProtocolStack.of("quorum").with("storage", "durable");
    private static final int ATTEMPTS = 10;
    private static final Executor DELAYED_EXECUTOR = CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS);

    private DefaultStack() {}

    /**
     * Proposes the stack change once this node has joined, unless a protocol is configured for the group. The returned
     * future completes when the group has decided, and never completes exceptionally.
     */
    static CompletableFuture<?> apply(Group group, ConfigurationAdmin admin) throws IOException {
        Configuration[] chosen;
        try {
            chosen = admin.listConfigurations("(&(service.factoryPid=org.consort.group)(protocol=*))");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("invalid configuration filter", e);
        }
        boolean isChosen = Stream.of(Objects.requireNonNullElse(chosen, new Configuration[0]))
                .map(each -> String.valueOf(each.getProperties().get("name")).trim())
                .anyMatch(group.name()::equals);
        return isChosen
                ? completedFuture(group)
                : group.joined().thenCompose(view -> propose(group, ATTEMPTS)).handle((result, left) -> group);
    }

    /**
     * Proposes the durable stack if the group still has its initial default stack. Nodes that start together all
     * propose it, and the group rejects all proposals but one. The rejected nodes retry until they see the stack
     * change.
     */
    private static CompletableFuture<Group> propose(Group group, int attempts) {
        if (group.epoch() > 1
                || !group.stack()
                        .protocol()
                        .equals(GroupSettings.named(group.name()).protocol())) {
            return completedFuture(group);
        }
        return Outcome.of(group.admin().changeStack(DURABLE)).thenCompose(outcome -> {
            if (!(outcome instanceof Outcome.Failure<?> failure)) {
                LOG.info(
                        "group={} has no protocol configured, so it now uses '{}' for etcd clients",
                        group.name(),
                        DURABLE);
            } else if (attempts > 1) {
                return completedFuture(group).thenComposeAsync(same -> propose(same, attempts - 1), DELAYED_EXECUTOR);
            } else {
                LOG.warn("group={} can't change to '{}' for etcd clients: {}", group.name(), DURABLE, failure.detail());
            }
            return completedFuture(group);
        });
    }
}
