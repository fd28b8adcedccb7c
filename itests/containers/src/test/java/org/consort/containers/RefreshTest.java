package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/** Tests that an in-memory group keeps its data when a bundle is refreshed at all members at once. */
class RefreshTest extends ContainerFixture {
    private static final String STATUS = "consort:status --json";

    private final List<EmbeddedContainer> members = new ArrayList<>();
    private final List<String> refreshed = new ArrayList<>();

    @Tag("full")
    @Test
    void a_sole_member_keeps_its_data_when_all_of_consort_is_refreshed() throws Exception {
        start("a");
        EmbeddedContainer member = members.get(0);
        member.update("consort-api", Jars.of("consort-api"));
        member.awaitOutput(STATUS, "REFRESH_NEEDED");
        member.awaitOutput(
                "consort:status", "Run 'refresh " + member.bundle("consort-api").getBundleId() + "'");

        refresh("consort-api");

        assertFalse(member.shell("consort:status").contains("refresh"));
    }

    @Test
    @Tag("full")
    void member_uses_the_highest_active_version_of_a_bundle() throws Exception {
        start("a");
        EmbeddedContainer member = members.get(0);
        member.shell("consort:db put stock chairs twelve");
        for (String name : List.of("consort-tcp", "consort-ring", "consort-database")) {
            Bundle older = member.bundle(name);
            Bundle newer = member.add(newVersionOf(name));
            if (name.equals("consort-tcp")) {
                member.awaitOutput(STATUS, "is used by version 0.9.1");
            }
            member.awaitOutput("consort:db put stock lamps one", "REVISION");
            newer.stop();
            member.awaitOutput("consort:db put stock lamps two", "REVISION");
            newer.start();
            older.uninstall();
            member.awaitOutput("consort:db put stock lamps three", "REVISION");
        }

        member.awaitOutput("consort:db get stock chairs", "twelve");
        assertFalse(member.log().contains("rejoining"), member::log);
    }

    @Test
    @Tag("full")
    void sole_member_keeps_its_data_when_it_rejoins_with_an_older_version_of_the_database_bundle() throws Exception {
        homes = TestHome.make(folder, "a");
        Files.writeString(
                homes.get(0).folder().resolve("etc/org.consort.group-test.cfg"),
                "\nreplace.limit.ms = 0\n",
                StandardOpenOption.APPEND);
        EmbeddedContainer member = embed(homes.get(0));
        Bundle newer = member.add(newVersionOf("consort-database"));
        member.awaitOutput("consort:db create stock", "stock");
        member.awaitOutput("consort:db put stock chairs twelve", "REVISION");

        newer.stop();

        member.awaitOutput("consort:db get stock chairs", "twelve");
    }

    @Test
    @Tag("full")
    void second_version_of_the_node_bundle_starts_only_after_the_first_is_removed_and_keeps_the_data()
            throws Exception {
        start("a");
        EmbeddedContainer member = members.get(0);
        member.shell("consort:db put stock chairs twelve");
        Bundle older = member.bundle("consort-node");
        Path newer = newVersionOf("consort-node");

        assertThrows(BundleException.class, () -> member.add(newer));
        older.uninstall();
        member.bundle("consort-node").start();

        member.awaitOutput("consort:db get stock chairs", "twelve");
    }

    @Test
    @Tag("full")
    void sole_member_applies_a_configuration_edit_and_keeps_its_data() throws Exception {
        start("a");
        EmbeddedContainer member = members.get(0);
        member.shell("consort:db put stock chairs twelve");

        Files.writeString(
                homes.get(0).folder().resolve("etc/org.consort.group-test.cfg"),
                "\nsuspicion.timeout.ms = 9000\n",
                StandardOpenOption.APPEND);

        Await.until("the edit", () -> member.ask("status").toString().contains("PT9S"), member::log);
        member.awaitOutput("consort:db get stock chairs", "twelve");
    }

    @Test
    @Tag("full")
    void data_survives_renaming_the_group_file_whether_the_old_file_is_deleted_first_or_last() throws Exception {
        start("a");
        EmbeddedContainer member = members.get(0);
        member.shell("consort:db put stock chairs twelve");
        Path first = homes.get(0).folder().resolve("etc/org.consort.group-test.cfg");
        Path second = first.resolveSibling("org.consort.group-renamed.cfg");
        String text = Files.readString(first);

        Files.writeString(second, text);
        member.awaitOutput(STATUS, "already a member");
        Files.delete(first);
        member.awaitOutput(STATUS, "\"healthy\":true");
        member.awaitOutput("consort:db get stock chairs", "twelve");

        Files.delete(second);
        member.awaitOutput(STATUS, "waits for a replacement");
        member.refresh("consort-host").get();
        Files.writeString(first, text);
        member.awaitOutput("consort:db get stock chairs", "twelve");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a b c"})
    @Tag("full")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void database_contents_survive_an_osgi_refresh_of_each_bundle(String names) throws Exception {
        start(names.split(" "));
        for (String bundle : members.get(0).bundleNames()) {
            refresh(bundle);
        }
    }

    @Test
    @Tag("full")
    void in_memory_data_kept_across_a_bundle_refresh_survives_a_stop_of_the_container() throws Exception {
        start("a");
        refresh("consort-host");
        members.get(0).close();

        EmbeddedContainer restarted = embed(homes.get(0));
        restarted.awaitMembers(1);
        restarted.awaitOutput("consort:db get stock consort-host", "kept");
    }

    private Path newVersionOf(String name) throws Exception {
        return Jars.with(Jars.of(name), folder.resolve(name + ".jar"), Map.of("Bundle-Version", "0.9.1"));
    }

    private void start(String... names) throws Exception {
        homes = TestHome.make(folder, names);
        for (TestHome home : homes) {
            members.add(embed(home));
        }
        awaitMembers();
        members.get(0).awaitOutput("consort:db create stock", "stock");
    }

    /** Writes a row, refreshes the bundle at all members, and checks that all rows written so far still exist. */
    private void refresh(String bundle) throws Exception {
        members.get(refreshed.size() % members.size()).shell("consort:db put stock " + bundle + " kept");
        refreshed.add(bundle);
        int models = members.get(0).modelTypes().size();
        List<CompletableFuture<Void>> refreshes =
                members.stream().map(member -> member.refresh(bundle)).toList();
        Await.until(
                "the refresh of " + bundle,
                () -> refreshes.stream().allMatch(CompletableFuture::isDone),
                members.get(0)::log);
        for (EmbeddedContainer member : members) {
            member.awaitModels(models);
        }
        awaitMembers();
        for (EmbeddedContainer member : members) {
            member.awaitOutput("consort:db get stock " + bundle, "kept");
            String rows = member.shell("consort:db scan stock --limit 1000");
            assertTrue(refreshed.stream().allMatch(rows::contains), () -> "after " + bundle + ": " + rows);
        }
    }

    private void awaitMembers() throws Exception {
        for (EmbeddedContainer member : members) {
            member.awaitMembers(members.size());
        }
    }
}
