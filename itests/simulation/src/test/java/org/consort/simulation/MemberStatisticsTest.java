package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Statistics;
import org.consort.View;
import org.junit.jupiter.api.Test;

/** Tests the statistics that each member keeps about all members. */
class MemberStatisticsTest extends Scenarios {

    @Test
    void member_reports_link_state_suspicion_and_lag_of_the_other_members() {
        cluster.startAll("a", "b", "c");
        cluster.await("round trips", () -> cluster.group("a").statistics().has("member.c.round.trip.us"));

        Statistics told = cluster.group("a").statistics();
        for (String name : List.of("b", "c")) {
            assertTrue(told.flag("member." + name + ".link.to", false));
            assertTrue(told.flag("member." + name + ".link.from", false));
            assertEquals("false", told.text("member." + name + ".suspected"));
            assertEquals(0, told.number("member." + name + ".behind"));
        }
    }

    @Test
    void member_that_lacks_entries_is_reported_as_behind() {
        cluster.startAll("a", "b", "c");
        cluster.cut("a", "c");
        cluster.cut("b", "c");
        for (int i = 0; i < 5; i++) {
            cluster.history("b").add("entry " + i);
        }
        cluster.await("c behind", () -> cluster.group("b").statistics().number("member.c.behind", 0) == 5);

        assertEquals(0, cluster.group("b").statistics().number("member.a.behind"));
    }

    @Test
    void reason_for_a_members_departure_is_available_when_the_new_view_is_delivered() {
        cluster.startAll("a", "b", "c");
        cluster.run(100);
        List<String> reasons = new ArrayList<>();
        cluster.group("a").listen(new GroupListener() {
            @Override
            public void onView(View view) {
                Statistics told = cluster.group("a").statistics();
                reasons.add(told.text("member.b.left", "-") + told.text("member.c.left", "-"));
            }
        });
        cluster.await("the current view", () -> reasons.size() == 1);

        cluster.kill("c");
        cluster.await("the second view", () -> reasons.size() == 2);
        cluster.group("b").leave();
        cluster.await("three views", () -> reasons.size() == 3);

        assertEquals(List.of("--", "-died", "leftdied"), reasons);
        assertTrue(cluster.group("a").spi().hasCrashed("c"));
        assertFalse(cluster.group("a").spi().hasCrashed("b"));
    }

    @Test
    void listeners_are_notified_of_suspicions_with_the_reason() {
        cluster.startAll("a", "b", "c");
        List<String> heard = new ArrayList<>();
        cluster.group("a").listen(new GroupListener() {
            @Override
            public void onSuspicion(MemberId member, boolean suspected, String why) {
                heard.add(member.name() + suspected + !why.isEmpty());
            }
        });
        cluster.pause("c");
        cluster.awaitTogether("a", "b");

        assertTrue(heard.contains("ctruetrue"), heard.toString());
        assertEquals("silent", cluster.group("a").statistics().text("member.c.left"));
        assertFalse(cluster.group("a").spi().hasCrashed("c"));
    }

    @Test
    void only_a_member_that_asked_to_leave_is_reported_as_left() {
        List<String> names = List.of("a", "b", "c", "d", "e");
        cluster.startAll("a", "b", "c", "d", "e");
        Map<String, String> reasons = new TreeMap<>();
        names.forEach(name -> recordReasons(name, reasons));

        // Only the leader loses contact with e, so the others have no suspicion of their own.
        cluster.cut("a", "e");
        cluster.cut("e", "a");
        cluster.await("b sees a departure", () -> reasons.containsKey("b e"));
        cluster.heal();
        cluster.awaitTogether("a", "b", "c", "d", "e");
        cluster.await("e sees its own departure", () -> reasons.containsKey("e e"));
        assertEquals("excluded", reasons.get("b e"));
        assertEquals("excluded", reasons.get("e e"));

        for (String leaver : List.of("d", "a")) {
            cluster.group(leaver).leave();
            for (String at : List.of("b", "c", "e")) {
                cluster.await(at + " sees the leave", () -> reasons.containsKey(at + " " + leaver));
                assertEquals("left", reasons.get(at + " " + leaver));
            }
        }
    }

    /** Records the reason for each departure when its view is delivered, under the key "OBSERVER MEMBER". */
    private void recordReasons(String at, Map<String, String> reasons) {
        Group group = cluster.group(at);
        group.listen(new GroupListener() {
            private View before = group.view();

            @Override
            public void onView(View view) {
                before.members().stream()
                        .filter(member -> !view.contains(member.id()))
                        .forEach(member -> reasons.put(
                                at + " " + member.name(),
                                group.statistics().text("member." + member.name() + ".left", "-")));
                before = view;
            }
        });
    }

    @Test
    void listener_that_opts_out_of_messages_receives_none() {
        cluster.startAll("a");
        List<Message> heard = new ArrayList<>();
        cluster.group("a").listen(new GroupListener() {
            @Override
            public boolean wantsMessages() {
                return false;
            }

            @Override
            public void onMessage(Message message) {
                heard.add(message);
            }
        });
        CompletableFuture<Outcome<Receipt>> outcome =
                Outcome.of(cluster.group("a").submit(ByteBuffer.allocate(1)));
        cluster.await("an outcome", outcome::isDone);

        assertEquals(List.of(), heard);
    }
}
