package org.consort.host.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.osgi.service.cm.ConfigurationAdmin;

class StackConfigSyncTest {

    private static final GroupSettings RING = GroupSettings.named("orders").with("security", "none");
    private static final GroupSettings QUORUM = RING.protocol("quorum");

    private final List<String> proposed = new ArrayList<>();
    private CompletableFuture<StackChangeResult> outcome = new CompletableFuture<>();
    private Group.State state = Group.State.ACTIVE;
    private ProtocolStack runs = ConfiguredStack.of(RING);
    private final StackConfigSync sync = new StackConfigSync(RING, new StackConfigWriter(nobody(), "orders"));

    private static ConfigurationAdmin nobody() {
        return (ConfigurationAdmin) Proxy.newProxyInstance(
                StackConfigSyncTest.class.getClassLoader(),
                new Class<?>[] {ConfigurationAdmin.class},
                (p, method, a) -> {
                    throw new java.io.IOException("not here");
                });
    }

    private Group group() {
        return (Group) Proxy.newProxyInstance(
                StackConfigSyncTest.class.getClassLoader(),
                new Class<?>[] {Group.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "state" -> state;
                    case "stack" -> runs;
                    case "name" -> "orders";
                    case "changeStack" -> {
                        proposed.add(((ProtocolStack) arguments[0]).protocol());
                        outcome = new CompletableFuture<>();
                        yield outcome;
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    @AfterEach
    void close() {
        sync.close();
    }

    private void changedTo(GroupSettings on) {
        CompletableFuture<StackChangeResult> open = outcome;
        runs = ConfiguredStack.of(on);
        open.complete(new StackChangeResult(1, 1, 1, List.of()));
    }

    @Test
    void other_seeds_are_used_without_leaving_the_group() {
        sync.joined(group());

        GroupSettings other = RING.seeds("127.0.0.1:7801");
        assertEquals(StackConfigSync.Change.NONE, sync.changed(other, List.of("ring")));
        assertEquals(other, sync.configured());
        assertEquals(
                StackConfigSync.Change.REJOIN, sync.changed(other.with("policy", "last-survivor"), List.of("ring")));
    }

    /** If it left and joined again, it would give up state that perhaps nobody else has. */
    @Test
    void a_blocked_member_stays_when_its_configuration_changes() {
        sync.joined(group());
        state = Group.State.BLOCKED;

        assertEquals(StackConfigSync.Change.PROPOSED, sync.changed(QUORUM, List.of("quorum", "ring")));
    }

    @Test
    void who_takes_a_change_back_while_the_group_votes_on_it_has_his_way_in_the_end() {
        sync.joined(group());
        List<String> protocols = List.of("quorum", "ring");
        assertEquals(StackConfigSync.Change.PROPOSED, sync.changed(QUORUM, protocols));
        sync.changed(RING, protocols);
        assertEquals(List.of("quorum"), proposed, "one vote after the other");
        changedTo(QUORUM);
        assertEquals(List.of("quorum", "ring"), proposed);
        changedTo(RING);
        assertEquals(List.of("quorum", "ring"), proposed);
    }
}
