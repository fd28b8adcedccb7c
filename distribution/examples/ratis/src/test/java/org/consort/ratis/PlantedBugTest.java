package org.consort.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import javax.tools.ToolProvider;
import org.consort.spi.protocol.ProtocolFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Compiles the adapter with a planted bug, and expects the protocol contract tests to detect it. */
@Tag("full")
@Execution(ExecutionMode.CONCURRENT)
class PlantedBugTest {

    @TempDir
    private Path folder;

    @Test
    void protocol_contract_tests_detect_a_planted_bug_that_delivers_before_the_commit() throws Exception {
        String found = violation(
                "RatisProtocol",
                "server.commits().drain();",
                "server.readAfter(cursor.raftIndex()); server.commits().drain();",
                Contract::cutOffLeader);
        assertTrue(found.matches("(?s).*(TotalOrder|Uniformity|SameView):.*"), found);
    }

    @Test
    void protocol_contract_tests_detect_a_planted_bug_that_omits_the_duplicate_filter() throws Exception {
        String lookup = "Session origin = sessions.get(command.origin());";
        String found = violation(
                "OrderingState",
                lookup,
                lookup + "if (origin != null && command.number() <= origin.lastNumber) return Optional.of(operation);",
                Contract::breakLinks);
        assertTrue(found.contains("NoDuplicate:"), found);
    }

    private String violation(String file, String right, String wrong, Consumer<Contract> clause) throws Exception {
        String source = Files.readString(Path.of("src/main/java/org/consort/ratis", file + ".java"));
        assertTrue(source.contains(right), file + " has changed");
        Path changed = Files.writeString(folder.resolve(file + ".java"), source.replace(right, wrong));
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), changed.toString()));
        // Do not close the class loader, because the servers load classes while they shut down.
        ClassLoader loader = new AdapterLoader(
                folder.toUri().toURL(),
                RatisFactory.class.getProtectionDomain().getCodeSource().getLocation());
        ProtocolFactory planted = (ProtocolFactory)
                loader.loadClass(RatisFactory.class.getName()).getConstructor().newInstance();
        return assertThrows(AssertionError.class, () -> clause.accept(new Contract(planted)))
                .getMessage();
    }

    /** A class loader that loads its own copy of the adapter's package instead of delegating to its parent. */
    private static final class AdapterLoader extends URLClassLoader {
        AdapterLoader(URL... path) {
            super(path, PlantedBugTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                boolean isOwn = name.startsWith("org.consort.ratis.") && findLoadedClass(name) == null;
                return isOwn ? findClass(name) : super.loadClass(name, resolve);
            }
        }
    }

    private static final class Contract extends RatisContractTest {
        private final ProtocolFactory planted;

        Contract(ProtocolFactory planted) {
            this.planted = planted;
        }

        @Override
        protected ProtocolFactory factory() {
            return planted;
        }

        void cutOffLeader() {
            blocks_that_only_a_minority_holds_are_not_delivered();
        }

        void breakLinks() {
            blocks_resent_over_a_new_link_are_delivered_only_once();
        }
    }
}
