package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consort.Group;
import org.consort.Node;
import org.consort.Registration;
import org.consort.service.Replicated;
import org.consort.service.ServiceSpec;
import org.consort.service.Services;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads the services of each version level, after a rollout, a rollback and a crash. Never change these files; see
 * {@link FrozenFilesTest}. The same services are once in the snapshot, and once in the entries after it.
 */
@NeedsAddons
class FrozenServicesTest extends FrozenLogFixture {

    private static final List<String> ALGORITHMS = List.of(ServiceSpec.ACTIVE, ServiceSpec.HOT_STANDBY);

    public record Word(String text) {}

    public interface Sentence {
        String add(Word word);
    }

    private static final class PlainSentence implements Sentence, Replicated {
        private String text = "";

        @Override
        public String add(Word word) {
            text += word.text();
            return text;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeUTF(text);
        }

        @Override
        public void load(InputStream in) throws IOException {
            text = new DataInputStream(in).readUTF();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void services_have_all_their_calls_before_and_after_the_levels_are_raised(int level) throws IOException {
        copy(frozen(String.valueOf(level)), log());
        for (String expected : List.of("1211", "12111")) {
            try (Node node = start(data)) {
                Group group = join(node);
                for (String algorithm : ALGORITHMS) {
                    for (String part : List.of("snapshot", "entries")) {
                        register(group, part, algorithm, "1");
                        assertEquals(expected, add(group, part, algorithm, "1"));
                    }
                }
                group.admin().raiseVersionLevels().join();
            }
        }
    }

    /** Run this with the code of the level that the property names. */
    @Test
    @EnabledIfSystemProperty(named = "consort.freeze.services", matches = "\\d+")
    void generate_the_frozen_log() throws IOException {
        Path frozen = frozen(System.getProperty("consort.freeze.services"));
        assertFalse(Files.exists(frozen));
        Files.createDirectories(log());
        try (Node node = start(data.resolve("first"));
                OutputStream backup = Files.newOutputStream(log().resolve("backup"))) {
            Group group = join(node);
            write(group, "snapshot");
            group.admin().backup(backup).join();
        }
        try (Node node = start(data)) {
            write(join(node), "entries");
            // Copies the log of the running node, so that the last calls are in no checkpoint.
            copy(log(), frozen);
        }
    }

    private static void write(Group group, String part) {
        for (String algorithm : ALGORITHMS) {
            Registration last = () -> {};
            for (String release : List.of("1", "2", "1")) {
                last.close();
                last = register(group, part, algorithm, release);
                add(group, part, algorithm, release);
            }
        }
    }

    private static Registration register(Group group, String part, String algorithm, String release) {
        return group.get(Services.class)
                .replicate(Sentence.class, part + "." + algorithm, new PlainSentence())
                .release(release)
                .using(algorithm);
    }

    private static String add(Group group, String part, String algorithm, String word) {
        return group.get(Services.class)
                .proxy(Sentence.class, part + "." + algorithm)
                .add(new Word(word));
    }

    private static Path frozen(String level) {
        return Path.of("src/test/resources/levels/formats/services-" + level, LOG);
    }
}
