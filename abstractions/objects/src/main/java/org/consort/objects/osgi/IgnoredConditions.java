package org.consort.objects.osgi;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.consort.spi.Settings;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.util.tracker.BundleTracker;
import org.slf4j.Logger;

/**
 * Reports components that are meant to run on one node but would run on every node. This happens if the component
 * description is older than version 1.5, because Felix SCR then silently ignores the condition property.
 */
@Component(immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class IgnoredConditions implements ProblemSource {

    private static final Logger LOG = PlainTextLogger.of(IgnoredConditions.class);
    private static final Pattern PROPERTY =
            Pattern.compile("osgi\\.ds\\.satisfying\\.condition\\.target[^<]*=consort/");
    private static final Pattern RECENT = Pattern.compile("/xmlns/scr/v(?!1\\.[0-4]\\.)");
    private static final int LIMIT_BYTES = 1 << 20;

    private final BundleTracker<String> problems;

    /**
     * Checks each bundle as it starts, and logs an error if the condition of one of its components would be ignored.
     */
    @Activate
    public IgnoredConditions(BundleContext context) {
        problems = new BundleTracker<>(context, Bundle.STARTING | Bundle.ACTIVE, null) {
            @Override
            public @Nullable String addingBundle(Bundle bundle, BundleEvent event) {
                Optional<String> problem = problem(bundle);
                problem.ifPresent(text -> LOG.error("CONSORT-O109 {}", text));
                return problem.orElse(null);
            }
        };
        problems.open();
    }

    /** Stops checking bundles as they start. */
    @Deactivate
    public void close() {
        problems.close();
    }

    @Override
    public List<Problem> problems() {
        return problems.getTracked().entrySet().stream()
                .map(each -> ProblemCode.BUNDLE_REJECTED.of(
                        String.valueOf(each.getKey().getSymbolicName()), each.getValue()))
                .toList();
    }

    private static Optional<String> problem(Bundle bundle) {
        return Settings.items(Objects.toString(bundle.getHeaders("").get("Service-Component"), "")).stream()
                .flatMap(path -> descriptions(bundle, "/" + path))
                .filter(IgnoredConditions::isIgnored)
                .findFirst()
                .map(description -> "bundle " + bundle.getSymbolicName() + ": the condition in " + description.getPath()
                        + " is ignored, so the component runs on every node. Give it the namespace"
                        + " http://www.osgi.org/xmlns/scr/v1.5.0");
    }

    private static Stream<URL> descriptions(Bundle bundle, String path) {
        int name = path.lastIndexOf('/') + 1;
        return Stream.ofNullable(bundle.findEntries(path.substring(0, name), path.substring(name), false))
                .flatMap(found -> Collections.list(found).stream());
    }

    private static boolean isIgnored(URL description) {
        try (InputStream in = description.openStream()) {
            String xml = new String(in.readNBytes(LIMIT_BYTES), StandardCharsets.UTF_8);
            return PROPERTY.matcher(xml).find() && !RECENT.matcher(xml).find();
        } catch (IOException e) {
            // Ignore the error. Declarative Services cannot read the description either, and reports that itself.
            return false;
        }
    }
}
