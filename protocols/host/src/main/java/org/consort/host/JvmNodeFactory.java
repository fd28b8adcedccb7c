package org.consort.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.base.runtime.PrivateDirectory;
import org.consort.host.kernel.modules.HostModules;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.host.kernel.modules.StaticModuleRegistry;
import org.consort.spi.NodeFactory;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.TransportFactory;

/** Starts nodes in a plain JVM, with the modules that {@link ServiceLoader} finds. */
public final class JvmNodeFactory implements NodeFactory {

    private static final String DATA_PROPERTY = "consort.data";

    /** The data directory, in the working directory, of a node that has none and that other machines can reach. */
    private static final String DEFAULT_DIRECTORY = "consort-data";

    @Override
    public Node start(NodeSettings settings) {
        HostModules modules =
                new HostModules(load(TransportFactory.class), load(ProtocolFactory.class), load(ModelFactory.class));
        Optional<Path> configured = settings.data()
                .or(() -> Optional.ofNullable(System.getProperty(DATA_PROPERTY)).map(Path::of));
        Path directory = configured.orElseGet(JvmNodeFactory::temporaryDirectory);
        Path data = directory.resolve(settings.name());
        JvmEnvironment environment = new JvmEnvironment(settings.name(), data, configured.isPresent());
        if (configured.isEmpty()) {
            environment.setDefaultDirectory(
                    Path.of(DEFAULT_DIRECTORY, settings.name()).toAbsolutePath());
        }
        ConsortNode node = ConsortNode.open(settings, modules, environment);
        if (settings.shutdownHook()) {
            node.closeAtExit();
        }
        return node;
    }

    /**
     * Checks a group's settings against the modules on the class path. Starts nothing.
     *
     * @throws IllegalArgumentException if a node would refuse them
     */
    public static void check(GroupSettings group) {
        ModuleRegistry modules = new StaticModuleRegistry(
                new NodeSettings("check", Map.of(), Map.of()),
                new HostModules(List.of(), load(ProtocolFactory.class), load(ModelFactory.class)));
        GroupValidation.checkAll(group, modules);
    }

    /**
     * Returns a data directory under the system's temporary directory, and checks that only the current user can modify
     * it. The check is needed because any user could have created a directory with that name.
     */
    private static Path temporaryDirectory() {
        Path directory = Path.of(System.getProperty("java.io.tmpdir"), "consort-" + System.getProperty("user.name"));
        try {
            PrivateDirectory.require(directory);
            return directory;
        } catch (IOException e) {
            throw new IllegalStateException(
                    "this node can't store its files in " + directory + ": " + e.getMessage()
                            + "; set the system property " + DATA_PROPERTY
                            + " to a directory that only this user can change",
                    e);
        }
    }

    private static <T> List<T> load(Class<T> type) {
        List<T> found = new ArrayList<>();
        ServiceLoader.load(type, JvmNodeFactory.class.getClassLoader()).forEach(found::add);
        return found;
    }
}
