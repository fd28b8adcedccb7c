package org.consort.host.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.consort.GroupSettings;
import org.consort.ProtocolStack;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/** A group's configuration, the file that it came from, and a watcher of that file, which may act at any moment. */
class StackConfigWriterTest {

    private static final String FILE = "felix.fileinstall.filename";
    private static final GroupSettings ORDERS = GroupSettings.named("orders");
    private static final List<ProtocolStack> STACKS = List.of(
            ProtocolStack.of("quorum").secured("none"),
            ProtocolStack.of("ring").secured("encrypted:one"),
            ProtocolStack.of("ring").secured("none"));

    @TempDir
    private Path folder;

    private Path file;
    private Hashtable<String, Object> present = new Hashtable<>();
    private final List<ProtocolStack> events = new ArrayList<>();
    private Random random = new Random(0);
    /** What the watcher has read and has yet to compare with the configuration. */
    private @Nullable Hashtable<String, Object> read;

    @BeforeEach
    void writeFile() throws IOException {
        file = folder.resolve("org.consort.group-orders.cfg");
        Files.write(file, "# Grüße\nname = orders\n".getBytes(StandardCharsets.ISO_8859_1));
    }

    private void watch() throws IOException {
        Hashtable<String, Object> brought = read;
        if (brought == null) {
            Properties text = new Properties();
            text.load(Files.newBufferedReader(file, StandardCharsets.ISO_8859_1));
            read = new Hashtable<>();
            text.forEach((key, value) -> read.put(String.valueOf(key), value));
            read.put(FILE, file.toUri().toString());
        } else {
            read = null;
            if (!brought.equals(present)) {
                update(brought);
            }
        }
    }

    private void update(Hashtable<String, Object> next) {
        present = next;
        Map<String, String> all = new java.util.TreeMap<>();
        next.forEach((key, value) -> all.put(key, String.valueOf(value)));
        events.add(ConfiguredStack.of(new GroupSettings(
                "orders", all.getOrDefault("protocol", "ring"), all.getOrDefault("transport", "tcp"), List.of(), all)));
    }

    private void watchPerhaps() throws IOException {
        while (random.nextInt(3) > 0) {
            watch();
        }
    }

    /** With a watcher that may act before and after each call. */
    private ConfigurationAdmin admin() {
        Configuration configuration = fake(Configuration.class, (name, arguments) -> {
            watchPerhaps();
            if (name.equals("getProperties")) {
                return new Hashtable<>(present);
            }
            assertEquals("update", name);
            Hashtable<String, Object> next = new Hashtable<>();
            Dictionary<?, ?> given = (Dictionary<?, ?>) arguments[0];
            Collections.list(given.keys()).forEach(key -> next.put(String.valueOf(key), given.get(key)));
            update(next);
            watchPerhaps();
            return null;
        });
        return fake(ConfigurationAdmin.class, (name, arguments) -> configuration);
    }

    private interface Call {
        @Nullable
        Object answer(String name, Object[] arguments) throws IOException;
    }

    private static <T> T fake(Class<T> type, Call call) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> call.answer(method.getName(), arguments)));
    }

    @Test
    void whatever_its_own_writing_brings_about_is_nobodys_wish() throws IOException {
        for (int seed = 0; seed < 2000; seed++) {
            random = new Random(seed);
            writeFile();
            read = null;
            watch();
            watch();
            events.clear();
            StackConfigWriter writer = new StackConfigWriter(admin(), "orders");
            GroupSettings configured = ORDERS;
            for (ProtocolStack stack : STACKS) {
                configured = writer.writeStack(configured, stack, false);
                watchPerhaps();
            }
            for (int i = 0; i < 4; i++) {
                watch();
            }
            for (ProtocolStack event : events) {
                assertTrue(writer.isOwn(event), event + " of " + events + ", seed " + seed);
            }
            assertEquals("ring", present.get("protocol"));
            assertEquals("none", present.get("security"));
        }
    }

    @Test
    void a_wish_is_told_from_its_own_writing_and_comments_stay_whatever_their_encoding() throws IOException {
        watch();
        watch();
        StackConfigWriter writer = new StackConfigWriter(admin(), "orders");
        writer.writeStack(ORDERS, STACKS.get(0), false);
        assertTrue(writer.isOwn(STACKS.get(0)));
        assertFalse(writer.isOwn(STACKS.get(0)), "somebody wants it back");
        assertFalse(writer.isOwn(STACKS.get(1)));
        assertTrue(Files.readString(file, StandardCharsets.ISO_8859_1).startsWith("# Grüße\nname = orders\n"));
    }

    @Test
    void the_file_stays_utf_8_and_a_byte_order_mark_hides_no_key() throws IOException {
        Files.writeString(file, "\ufeffring.resilience = 1\nsecurity.secrets = schlüssel\n");
        present.put(FILE, file.toUri().toString());

        new StackConfigWriter(admin(), "orders")
                .writeStack(ORDERS, ProtocolStack.of("ring").secured("none"), true);

        Properties written = new Properties();
        written.load(new StringReader(Files.readString(file)));
        assertEquals("schlüssel", written.get("security.secrets"));
        assertFalse(written.toString().contains("resilience"), written::toString);
    }
}
