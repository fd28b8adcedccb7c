package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.junit.ConsortExtension;
import org.consort.node.GroupClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EphemeralEntryTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private DistributedMap<String, String> at(String member) {
        return of(consort.group(member));
    }

    private static DistributedMap<String, String> of(Group group) {
        return DistributedMap.of(group, "online", String.class, String.class);
    }

    @Test
    void entry_ends_with_its_member_and_returns_with_it_unless_its_key_is_taken() throws InterruptedException {
        at("c").putEphemeral("taken", "c");
        at("c").putEphemeral("back", "c").written().join();
        EphemeralEntry closed = at("c").putEphemeral("closed", "c");
        at("a").merge("back", "!", String::concat);
        assertEquals(3, at("c").size());
        BlockingQueue<String> changes = new LinkedBlockingQueue<>();
        at("a").watch(change ->
                changes.add(change.kind() + " " + change.previous().orElse("-")));

        consort.cut("c");
        CompletableFuture<Void> removed = Caller.start(closed::removeAsync).join();
        consort.awaitView("a", "b");
        assertEquals(Map.of(), at("a"));
        while (!Caller.next(changes).equals("EXPIRED c!")) {}
        at("b").put("taken", "b");
        consort.heal();

        removed.join();
        Caller.awaitRows(consort.group("a"), "map.online", 2);
        assertEquals(Map.of("back", "c", "taken", "b"), at("c"));
        consort.kill("c");
        consort.awaitView("a", "b");
        assertEquals(Map.of("taken", "b"), at("a"));
    }

    @Test
    void closing_removes_only_its_own_entry() {
        EphemeralEntry overwritten = at("a").putEphemeral("other member", "a");
        EphemeralEntry replaced = at("a").putEphemeral("same node", "first");
        EphemeralEntry second = at("a").putEphemeral("same node", "second");
        second.written().join();
        at("b").putEphemeral("other member", "b").written().join();

        overwritten.close();
        replaced.close();
        assertEquals(Map.of("other member", "b", "same node", "second"), at("c"));

        second.close();
        at("b").clear();
        Caller.awaitRows(consort.group("b"), "map.online", 1);
        assertEquals(Map.of("other member", "b"), at("c"));
    }

    @Test
    void entries_of_a_bundle_end_with_it() {
        GroupClient client = new GroupClient(consort.group("a"), "bundle shop");
        List<EphemeralEntry> entries = IntStream.range(0, 3_000)
                .mapToObj(i -> of(client.group()).putEphemeral("k" + i, "bundle"))
                .toList();
        entries.forEach(entry -> entry.written().join());
        at("a").putEphemeral("node", "stays").written().join();

        client.close().join();

        Caller.awaitRows(consort.group("a"), "map.online", 1);
        assertEquals(Map.of("node", "stays"), at("a"));
        entries.get(0).close();
    }

    @Test
    void refused_entry_fails_and_takes_the_one_that_it_replaces_with_it() {
        at("a").putEphemeral("k", "small").written().join();
        consort.group("a").get(Database.class).setQuota("map.online", 100).join();

        EphemeralEntry large = at("a").putEphemeral("k", "large".repeat(100));

        assertInstanceOf(RejectedException.class, Caller.failureOf(large.written()));
        large.close();
        assertEquals(Map.of(), at("b"));
        assertThrows(
                IllegalStateException.class,
                () -> at("a").withTimeToLive(Duration.ofDays(1)).putEphemeral("k", "v"));
        var left = at("c");
        consort.stop("c");
        assertInstanceOf(
                NotExecutedException.class,
                Caller.failureOf(left.putEphemeral("k", "v").written()));
    }
}
