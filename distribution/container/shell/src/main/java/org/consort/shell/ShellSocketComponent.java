package org.consort.shell;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.felix.service.command.CommandProcessor;
import org.consort.commands.NodeServices;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Opens the {@link ShellSocket} in Consort's own container. Other containers have their own shells, with their own
 * access control.
 */
@Component(
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ShellSocketComponent {

    private final @Nullable ShellSocket socket;

    /** Called by Declarative Services, once the commands are registered. */
    @Activate
    public ShellSocketComponent(
            BundleContext context,
            @Reference CommandProcessor processor,
            @Reference GogoCommands commands,
            @Reference NodeServices node)
            throws IOException {
        String home = context.getProperty("consort.home");
        Bundle self = context.getBundle();
        FrameworkWiring framework =
                context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(FrameworkWiring.class);
        socket = home == null
                ? null
                : new ShellSocket(Path.of(home), processor, node, () -> refreshIfStale(self, framework));
    }

    /**
     * Refreshes any updated bundle that the shell depends on. After a command has updated such a bundle, the socket
     * reopens only after a refresh, and without the socket no user could request one.
     */
    private static void refreshIfStale(Bundle self, FrameworkWiring framework) {
        List<Bundle> updated = framework.getRemovalPendingBundles().stream()
                .filter(bundle ->
                        framework.getDependencyClosure(List.of(bundle)).contains(self))
                .toList();
        if (!updated.isEmpty()) {
            framework.refreshBundles(updated);
        }
    }

    /** Closes the socket. */
    @Deactivate
    public void close() throws IOException {
        if (socket != null) {
            socket.close();
        }
    }
}
