package org.consort.config;

import java.util.List;
import java.util.Optional;
import org.consort.commands.Command;
import org.consort.commands.Extension;
import org.consort.commands.Route;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Adds shared configurations to the commands and the HTTP API. It is present even if nothing is shared. */
@Component(service = Extension.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ConfigExtension implements Extension {

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable SharingComponent component;

    @Override
    public String name() {
        return "config";
    }

    @Override
    public List<Command> commands() {
        return ConfigHandlers.commands();
    }

    @Override
    public List<Route> routes() {
        return new ConfigHandlers(() -> Optional.ofNullable(component)
                        .flatMap(SharingComponent::sharing)
                        .map(sharing -> sharing.configurations.reconciler))
                .routes();
    }
}
