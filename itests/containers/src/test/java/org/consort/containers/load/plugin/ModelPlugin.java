package org.consort.containers.load.plugin;

import java.io.IOException;
import org.consort.Group;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.osgi.framework.BundleContext;

/** A plug-in that registers a model factory, which a feature's bundles are not allowed to do. */
public final class ModelPlugin extends Plugin implements ModelFactory {

    @Override
    public void start(BundleContext context) throws IOException, InterruptedException {
        super.start(context);
        context.registerService(ModelFactory.class, this, null);
    }

    @Override
    public String name() {
        return "stowaway";
    }

    @Override
    public Class<?> type() {
        return ModelPlugin.class;
    }

    @Override
    public Model create(Settings settings, Group group) {
        throw new IllegalStateException("the group uses the model of its own feature");
    }
}
