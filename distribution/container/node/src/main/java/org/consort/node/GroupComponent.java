package org.consort.node;

import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;

/**
 * Passes a configuration {@code org.consort.group~NAME} to its {@link ConfiguredGroup}, which survives if the file is
 * replaced or renamed.
 */
@Component(
        service = {},
        configurationPid = ConsortMetaType.GROUP,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true)
public final class GroupComponent {

    /** The deactivation reason for a deleted configuration, with the same value as in {@code ComponentConstants}. */
    private static final int DEACTIVATION_REASON_CONFIGURATION_DELETED = 4;

    private final ConfiguredGroup group;
    private final ConfigurationUpdates updates;

    /** Joins the configured group, or reports why the node can't join it. */
    @Activate
    public GroupComponent(BundleContext bundles, @Reference NodeComponent node, Map<String, Object> properties) {
        ConfiguredGroup orphan = node.orphans.remove(NodeComponent.groupName(properties));
        group = orphan == null ? new ConfiguredGroup(bundles, node, properties) : orphan;
        updates =
                new ConfigurationUpdates(bundles, String.valueOf(properties.get(Constants.SERVICE_PID)), group::update);
        modified(properties);
    }

    /**
     * Applies a changed configuration. A different stack is proposed to the group, and new seeds apply immediately. Any
     * other change requires a rejoin.
     */
    @Modified
    public void modified(Map<String, Object> properties) {
        updates.deliver(properties);
    }

    /** Leaves the group. Its state is kept, unless the configuration was deleted. */
    @Deactivate
    public void deactivate(int reason) {
        updates.close();
        if (reason == DEACTIVATION_REASON_CONFIGURATION_DELETED) {
            group.deleted();
        } else {
            group.close();
        }
    }
}
