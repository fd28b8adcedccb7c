package org.consort.deployer;

import java.io.IOException;
import java.util.List;
import org.consort.Health.Problem;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;

/** Reports settings with which the next deployment would fail. Thread-safe. */
@Component(service = ProblemSource.class, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class SettingsCheck implements ProblemSource {

    private static final String FILE = "etc/" + DeployerSettings.PID + ".cfg";

    private final BundleContext context;
    private final ConfigurationAdmin admin;

    /** The settings that have passed last. Opening a truststore is too slow to repeat it for each probe. */
    private volatile @Nullable DeployerSettings passed;

    /** Called by Declarative Services. */
    @Activate
    public SettingsCheck(BundleContext context, @Reference ConfigurationAdmin admin) {
        this.context = context;
        this.admin = admin;
    }

    @Override
    public List<Problem> problems() {
        try {
            DeployerSettings settings = DeployerSettings.read(admin, context);
            DeployerSettings last = passed;
            if (last == null || !last.isSameAs(settings)) {
                settings.validate();
                passed = settings;
            }
            return List.of();
        } catch (IOException | IllegalArgumentException | DeploymentException e) {
            String reason = String.valueOf(e.getMessage());
            return List.of(ProblemCode.CONFIGURATION_REJECTED.of(
                    FILE, reason.startsWith(FILE) ? reason : FILE + " can't be used, so deployments fail: " + reason));
        }
    }
}
