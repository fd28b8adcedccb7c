package org.consort.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.GroupAdmin;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.internal.osgi.PostponedException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StackEditsTest {

    private static final ProtocolStack MOVED = new ProtocolStack("quorum", "fast", Map.of("storage", "durable"));

    @TempDir
    private Path data;

    private final List<ProtocolStack> proposed = new ArrayList<>();
    private CompletableFuture<StackChangeResult> vote = new CompletableFuture<>();
    private ProtocolStack runs = GroupConfiguration.stack(file());
    private StackEdits edits;

    /** A fake group whose votes on a stack change stay pending until the test completes them. */
    private final Group group = (Group) Proxy.newProxyInstance(
            Group.class.getClassLoader(),
            new Class<?>[] {Group.class, GroupAdmin.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "admin" -> proxy;
                case "stack" -> runs;
                case "name" -> "orders";
                case "self" -> new MemberId("a", 1);
                case "changeStack" -> {
                    proposed.add((ProtocolStack) arguments[0]);
                    vote = new CompletableFuture<>();
                    yield vote;
                }
                default -> throw new UnsupportedOperationException(method.getName());
            });

    @BeforeEach
    void join() {
        edits = new StackEdits(new StackRecord(file(), file()), data, () -> {});
    }

    @Test
    void configuration_edit_changes_only_the_edited_settings_of_the_running_stack() {
        runs = MOVED;
        assertEquals(Optional.empty(), reconcile("heartbeat.ms=100"));

        assertEquals(MOVED.over("aeron"), merged("transport=aeron"));
        assertEquals(MOVED.with("window.bytes", "9"), merged("quorum.window.bytes=9"));
        assertEquals(MOVED, merged("protocol=quorum"));
        assertEquals(MOVED, merged("ring.window.bytes=9"));
        assertEquals(MOVED, merged("protocol="));
        assertEquals("ratis over fast", merged("protocol=ratis").toString());
    }

    @Test
    void settings_of_a_protocol_that_the_group_has_left_are_dropped() {
        Map<String, String> file = file("ring.window.bytes=4096");
        edits = new StackEdits(new StackRecord(file, file), data, () -> {});
        runs = MOVED;
        edits.follow(group);

        Map<String, String> expected = Map.of("quorum.storage", "durable");
        assertEquals(expected, GroupConfiguration.read(edits.merge(file)).settings());
        assertEquals(
                expected,
                GroupConfiguration.read(GroupConfiguration.atStart(file, data)).settings());
        assertEquals(
                expected,
                GroupConfiguration.read(GroupConfiguration.withStack(file, MOVED))
                        .settings());
    }

    @Test
    void an_edit_of_the_protocol_alone_keeps_the_old_protocols_settings_for_the_host_to_refuse() {
        runs = MOVED;
        reconcile("protocol=quorum", "quorum.storage=durable");

        Map<String, String> merged = edits.merge(file("protocol=ring", "quorum.storage=durable"));

        assertEquals("ring", merged.get("protocol"));
        assertEquals("durable", merged.get("quorum.storage"));
    }

    @Test
    void an_edit_is_postponed_if_the_groups_stack_has_just_changed() {
        edits.follow(group);
        runs = MOVED;

        assertThrows(PostponedException.class, () -> edits.propose(group, file("transport=aeron")));

        assertEquals(List.of(), proposed);
    }

    @Test
    void configuration_update_whose_stack_is_not_applied_is_reported_with_the_command_to_apply_it() {
        runs = MOVED;
        reconcile();
        assertFalse(edits.notice(1).orElseThrow().contains("not applied"), "nobody has updated it");

        reconcile("protocol=ring");
        assertTrue(edits.notice(2).orElseThrow().contains("run 'consort:stack set orders ring --transport tcp'"));
        reconcile("protocol=ring");
        assertTrue(edits.notice(2).orElseThrow().contains("not applied"), "it is still not applied");
        assertEquals(List.of(), proposed);

        runs = GroupConfiguration.stack(file());
        reconcile();
        assertEquals(Optional.empty(), edits.notice(2));
    }

    @Test
    void configuration_update_whose_stack_the_group_accepts_causes_no_warning() {
        assertThrows(PostponedException.class, () -> reconcile("protocol=quorum"));
        accept();
        reconcile("protocol=quorum");
        assertEquals(Optional.empty(), edits.notice(2));
    }

    @Test
    void a_missing_protocol_line_does_not_change_the_stack_of_a_running_group() {
        runs = MOVED;
        reconcile("protocol=quorum", "quorum.storage=durable", "transport=fast");
        assertEquals(MOVED, merged("protocol="));
    }

    @Test
    void an_edit_through_config_admin_is_not_undone_when_the_file_is_read_again() {
        edits.received(file("protocol=quorum"), false, false);
        assertThrows(PostponedException.class, () -> reconcile("protocol=quorum"));
        accept();
        reconcile("protocol=quorum");
        assertEquals("quorum", GroupConfiguration.atStart(file(), data).get("protocol"));

        edits.received(file(), true, true);
        assertEquals("quorum", merged("protocol=ring").protocol());
        edits.received(file(), false, true);
        assertEquals("ring", merged("protocol=ring").protocol());
    }

    @Test
    void existing_seeds_keep_their_transport_when_the_transport_is_changed() {
        assertEquals("tcp@a:1", edits.merge(file("transport=fast")).get("seeds"));
        assertEquals(
                "b:2,tcp@a:1",
                edits.merge(file("transport=fast", "seeds=b:2,a:1")).get("seeds"));
    }

    @Test
    void node_restarts_with_the_groups_last_stack_while_its_configuration_file_names_another_stack() {
        runs = MOVED;
        reconcile();
        assertEquals(MOVED, GroupConfiguration.stack(GroupConfiguration.atStart(file(), data)));
        assertEquals(
                "a:1", GroupConfiguration.atStart(file("transport=aeron"), data).get("seeds"));
        assertTrue(edits.difference().isPresent());

        reconcile("protocol=quorum", "quorum.storage=durable", "transport=fast", "seeds=a:2");
        assertEquals(Optional.empty(), edits.difference());
        assertFalse(Files.exists(StackRecord.file(data, "orders")));
    }

    @Test
    void an_unwritable_or_damaged_stack_record_is_reported() throws IOException {
        Path file = StackRecord.file(data, "orders");
        Path obstacle = Files.createDirectory(Path.of(file + ".new"));
        runs = MOVED;
        reconcile();
        assertThrows(PostponedException.class, edits::difference);

        Files.delete(obstacle);
        reconcile();
        Files.writeString(file, Files.readString(file).replaceFirst("current.transport.*", ""));
        assertThrows(IllegalArgumentException.class, () -> GroupConfiguration.atStart(file(), data));
    }

    @Test
    void stack_edit_that_is_reverted_while_the_group_votes_on_it_is_also_reverted_in_the_group() {
        assertThrows(PostponedException.class, () -> reconcile("protocol=quorum"));
        assertThrows(PostponedException.class, this::reconcile);
        accept();
        assertThrows(PostponedException.class, this::reconcile);
        accept();

        assertEquals(Optional.empty(), reconcile());
        assertEquals("[quorum over tcp, ring over tcp]", proposed.toString());
    }

    @Test
    void stack_edit_that_the_group_refuses_four_times_is_reported_until_the_edit_is_undone() {
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThrows(PostponedException.class, () -> reconcile("protocol=quorum"));
            vote.completeExceptionally(new NotExecutedException(Outcome.Reason.REFUSED, "c lacks it"));
            assertThrows(PostponedException.class, () -> reconcile("protocol=quorum"));
        }
        // The fourth and last attempt is made now, and its refusal is reported immediately.
        assertThrows(PostponedException.class, () -> reconcile("protocol=quorum"));
        vote.completeExceptionally(new NotExecutedException(Outcome.Reason.REFUSED, "b lacks it"));
        assertTrue(reconcile("protocol=quorum").orElseThrow().contains("b lacks it"));
        assertTrue(reconcile("protocol=quorum").orElseThrow().contains("b lacks it"));
        assertEquals(Optional.empty(), reconcile());
        assertEquals(4, proposed.size());
    }

    @Test
    void editing_the_stack_or_the_seeds_or_writing_out_default_values_needs_no_rejoin() {
        List<String> protocols = List.of("quorum", "ring");
        Map<String, String> same =
                GroupConfiguration.withStack(file("policy=majority", "seeds=b:2", "workers="), MOVED);
        assertEquals(Map.of(), GroupConfiguration.local(same, protocols));
        assertNotEquals(Map.of(), GroupConfiguration.local(file("security.secrets=x"), protocols));
    }

    private static Map<String, String> file(String... edits) {
        Map<String, String> all = new TreeMap<>(Map.of("name", "orders", "protocol", "ring", "seeds", "a:1"));
        List.of(edits).forEach(line -> all.put(line.split("=", 2)[0], line.split("=", 2)[1]));
        return all;
    }

    private ProtocolStack merged(String line) {
        return GroupConfiguration.stack(edits.merge(file(line)));
    }

    private Optional<String> reconcile(String... lines) {
        edits.follow(group);
        return edits.propose(group, file(lines));
    }

    private void accept() {
        runs = proposed.get(proposed.size() - 1);
        vote.complete(new StackChangeResult(1, 1, 1, List.of()));
    }
}
