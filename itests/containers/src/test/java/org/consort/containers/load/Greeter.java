package org.consort.containers.load;

import java.util.List;
import java.util.Map;
import org.consort.commands.ApiResponse;
import org.consort.commands.Command;
import org.consort.commands.Extension;
import org.consort.commands.Route;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Version;

/** An extension whose command prints the version of its bundle. Version 3 has an invalid route. */
public final class Greeter implements BundleActivator, Extension {

    private Version version = Version.emptyVersion;

    @Override
    public void start(BundleContext context) {
        version = context.getBundle().getVersion();
        context.registerService(Extension.class, this, null);
    }

    @Override
    public void stop(BundleContext context) {}

    @Override
    public String name() {
        return "greeter";
    }

    @Override
    public List<Route> routes() {
        String path = version.getMajor() == 3 ? "/greeter" : "/v1/greeter";
        return List.of(Route.of("GET", path, request -> ApiResponse.of(Map.of("text", "version " + version))));
    }

    @Override
    public List<Command> commands() {
        return List.of(new Command("greeter show", "Greet", "GET /v1/greeter").prints("text"));
    }
}
