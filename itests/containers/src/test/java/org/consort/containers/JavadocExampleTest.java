package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.service.Replicated;
import org.consort.service.Services;
import org.junit.jupiter.api.Test;

/** Checks that the example in the Javadoc of {@link Services} runs unchanged on a real node. */
class JavadocExampleTest {

    /** The interface that callers see. */
    public interface Counter {
        int add(int number);
    }

    private static final class PlainCounter implements Counter, Replicated {
        private int sum;

        @Override
        public int add(int number) {
            sum += number;
            return sum;
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeInt(sum);
        }

        @Override
        public void load(InputStream in) throws IOException {
            sum = new DataInputStream(in).readInt();
        }
    }

    @Test
    void replicated_counter_from_the_javadoc_example_sums_the_calls_made_through_its_proxy() throws IOException {
        int port = TestHome.freePort();
        try (Node node = Node.start(NodeSettings.named("a").with("tcp", "port", String.valueOf(port)))) {
            Group group = node.join(GroupSettings.named("g").seeds("127.0.0.1:" + port));
            Services services = group.get(Services.class);
            services.replicateWith(Counter.class, "counter", PlainCounter::new).active(); // at each replica
            Counter counter = services.proxy(Counter.class, "counter"); // at any member
            counter.add(5);

            assertEquals(7, counter.add(2));
        }
    }

    @Test
    void tested_example_is_identical_to_the_javadoc_example() throws IOException {
        String page = Files.readString(Path.of("../../api/src/main/java/org/consort/service/Services.java"));
        int begin = page.indexOf("<pre>{@code") + "<pre>{@code".length();
        String example = page.substring(begin, page.indexOf("}</pre>", begin)).replace("\n * ", "\n");
        String source = Files.readString(Path.of("src/test/java/org/consort/containers/JavadocExampleTest.java"));

        assertTrue(words(source).contains(words(example)), "run this example here:" + example);
    }

    private static String words(String text) {
        return text.strip().replaceAll("\\s+", " ");
    }
}
