package org.consort.features.commands;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Member;
import org.consort.commands.Command;
import org.consort.commands.Extension;
import org.consort.commands.InventoryList;
import org.consort.commands.Route;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureReader;
import org.consort.feature.Features;
import org.consort.feature.MemberStatus;
import org.consort.monitoring.Inventory;
import org.consort.spi.access.Role;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Adds features to the commands, the HTTP API and the console. */
@Component(service = Extension.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class FeaturesExtension implements Extension {

    private static final String MODEL = "features";

    /** The deployer's feature reader; null while the deployer is not running. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    volatile @Nullable FeatureReader reader;

    @Override
    public String name() {
        return MODEL;
    }

    @Override
    public List<Command> commands() {
        return Stream.concat(FeatureHandlers.commands().stream(), DeploymentHandlers.commands().stream())
                .toList();
    }

    @Override
    public List<Route> routes() {
        DeploymentHandlers deployments = new DeploymentHandlers(() -> Optional.ofNullable(reader));
        return Stream.concat(FeatureHandlers.routes().stream(), deployments.routes().stream())
                .toList();
    }

    @Override
    public List<InventoryList> lists() {
        return List.of(new InventoryList(
                "features",
                Role.READ,
                "List features with the members that run them",
                "version bundles members failed",
                new InventoryList.Tab(
                        "Features",
                        "No feature is installed.",
                        List.of(
                                InventoryList.Column.text("version", "Version"),
                                InventoryList.Column.text("members", "Runs on"),
                                InventoryList.Column.text("failed", "Failed"),
                                InventoryList.Column.count("bundles", "Bundles"))),
                FeaturesExtension::items));
    }

    /**
     * Returns a summary of each installed feature. The features' documents are omitted, because their configurations
     * may contain passwords.
     */
    private static Map<String, Map<String, Object>> items(Group group) {
        Features features = Inventory.model(group, Features.class, MODEL);
        Map<String, Map<String, Object>> items = new HashMap<>();
        for (FeatureDefinition feature : features.installed().features()) {
            items.put(
                    feature.name(),
                    Map.of(
                            "version", feature.version(),
                            "bundles", feature.bundles().size(),
                            "members", selected(group, feature, features.members(), true),
                            "failed", selected(group, feature, features.members(), false)));
        }
        return items;
    }

    private static List<String> selected(
            Group group, FeatureDefinition feature, List<MemberStatus> reports, boolean isRunning) {
        return group.status().view().stream()
                .flatMap(view -> view.members().stream())
                .filter(feature::selects)
                .filter(member -> reports.stream()
                        .anyMatch(report -> report.member().equals(member.id())
                                && report.problem().isEmpty() == isRunning))
                .map(Member::name)
                .toList();
    }
}
