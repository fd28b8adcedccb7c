package org.consort.commands;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** The protocols, transports and security levels on which this node can run a group. */
final class AvailableModules {

    private static final List<String> LEVELS = List.of("none", "authenticated", "encrypted");

    private AvailableModules() {}

    /** The names to use in a change of the stack. */
    static Map<String, Object> here() {
        return Map.of(
                "protocols",
                names("org.consort.spi.protocol.ProtocolFactory", "consort.protocol"),
                "transports",
                names("org.consort.spi.transport.Transport", "consort.transport.name"),
                "security",
                LEVELS);
    }

    private static Collection<String> names(String service, String property) {
        Optional<BundleContext> bundles = Optional.ofNullable(FrameworkUtil.getBundle(AvailableModules.class))
                .map(Bundle::getBundleContext);
        Collection<String> names = new TreeSet<>();
        try {
            ServiceReference<?>[] found =
                    bundles.isEmpty() ? null : bundles.get().getAllServiceReferences(service, null);
            for (ServiceReference<?> each : found == null ? new ServiceReference<?>[0] : found) {
                names.add(String.valueOf(each.getProperty(property)));
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException("invalid service filter", e);
        }
        return names;
    }
}
