package org.consort.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.internal.PlainTextLogger;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.servlet.runtime.HttpServiceRuntime;
import org.slf4j.Logger;

/**
 * Runs the Apache Felix Web Console on this server while {@code webconsole = true} is configured. Installs and starts
 * the bundles of the distribution's folder {@code webconsole/}, and uninstalls them afterwards. Without that setting,
 * none of these bundles is installed.
 */
@Component(
        service = FelixWebConsole.class,
        immediate = true,
        configurationPid = "org.consort.http",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class FelixWebConsole {

    private static final Logger LOG = PlainTextLogger.of(FelixWebConsole.class);

    private final BundleContext bundles;
    private final List<Bundle> installed = new ArrayList<>();

    /**
     * Starts the Web Console if it is configured. Called when the server is listening and its access filter is
     * registered.
     *
     * @throws IllegalStateException if a bundle is missing or does not start. In that case none of the bundles remains
     *     installed
     */
    @Activate
    public FelixWebConsole(
            BundleContext bundles, @Reference HttpServiceRuntime server, Map<String, Object> configuration) {
        this.bundles = bundles;
        HttpSettings settings = HttpSettings.of(configuration);
        if (!settings.hasWebConsole()) {
            return;
        }
        Path folder = Path.of(String.valueOf(bundles.getProperty("consort.base")), "webconsole");
        try {
            start(folder);
        } catch (IOException | BundleException e) {
            stop();
            throw new IllegalStateException(
                    "the Felix Web Console can't start from " + folder + ": " + e
                            + ". If files are missing there, unpack the distribution again",
                    e);
        }
        LOG.info(
                "webconsole=http://{}/system/console tokens={}",
                settings.address(),
                InitialToken.place(settings, bundles));
    }

    private void start(Path folder) throws IOException, BundleException {
        try (Stream<Path> jars = Files.list(folder)) {
            for (Path jar : jars.sorted().toList()) {
                // Install by reference. If the process is killed, the launcher then uninstalls the bundles at the next
                // start, because they belong to no start level.
                installed.add(bundles.installBundle("reference:" + jar.toUri()));
            }
        }
        for (Bundle bundle : installed) {
            bundle.start(Bundle.START_ACTIVATION_POLICY);
        }
    }

    /** Uninstalls the bundles of the Web Console. */
    @Deactivate
    public void stop() {
        for (Bundle bundle : installed) {
            try {
                bundle.uninstall();
            } catch (BundleException | IllegalStateException e) {
                LOG.debug("already uninstalled, or the container is stopping", e);
            }
        }
    }
}
