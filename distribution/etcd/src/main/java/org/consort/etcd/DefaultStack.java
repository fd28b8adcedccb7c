package org.consort.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.LoggerFactory;

/** Gives a container's group etcd's durability if nobody has chosen its stack. */
final class DefaultStack {

    private static final ProtocolStack DURABLE = ProtocolStack.of("quorum").with("storage", "durable");

    private DefaultStack() {}

    /** Proposes the change once this node has joined. The result completes, never exceptionally, when the group has decided. */
    static CompletableFuture<?> apply(Group group, ConfigurationAdmin admin)
            throws IOException, InvalidSyntaxException {
        Configuration[] chosen = admin.listConfigurations("(&(service.factoryPid=org.consort.group)(protocol=*))");
        boolean isChosen = Stream.of(Objects.requireNonNullElse(chosen, new Configuration[0]))
                .map(each -> String.valueOf(each.getProperties().get("name")).trim())
                .anyMatch(group.name()::equals);
        return isChosen
                ? completedFuture(group)
                : group.joined().thenCompose(view -> propose(group)).handle((result, left) -> group);
    }

    /** The stack may have been chosen at another node, when the group was founded or later. */
    private static CompletableFuture<?> propose(Group group) {
        if (group.epoch() > 1
                || !group.stack()
                        .protocol()
                        .equals(GroupSettings.named(group.name()).protocol())) {
            return completedFuture(group);
        }
        return Outcome.of(group.changeStack(DURABLE))
                .thenAccept(outcome -> LoggerFactory.getLogger(DefaultStack.class)
                        .info(
                                "group={} has no protocol configured, so the etcd front end has proposed '{}': {}",
                                group.name(),
                                DURABLE,
                                outcome instanceof Outcome.Failure<?> failure ? failure.detail() : "accepted"));
    }
}
