package org.consort.deployer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.consort.Group;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.Features;
import org.junit.jupiter.api.Test;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.resolver.Resolver;

/** Tests the {@code Deployer} component together with the real features model. */
class DeployerTest extends EmbeddedFelix {

    @Test
    void features_stop_with_their_group_and_are_restored_when_it_is_bootstrapped_again() throws Exception {
        container.hooks().close();
        Deployer deployer =
                new Deployer(context, admin, service(ServiceComponentRuntime.class), service(Resolver.class));
        Group first = join("shop");
        deployer.addGroup(first);
        AWAIT.until("it is ready", () -> first.get(Features.class).whyNotReady().isEmpty());
        FeatureArchive archive = FeatureArchive.builder(
                        "test:shop:1", "{\"id\": \"test:shop:1\", \"bundles\": [\"test:shop:1\"]}")
                .bundle("test:shop:1", TestJar.bundle("shop", 1).bytes())
                .build();
        assertTrue(first.get(Features.class)
                .submit(FeatureChange.install(archive))
                .join()
                .succeeded());
        assertBundles("shop 1 active");

        deployer.removeGroup(first);
        first.leave().join();
        deployer.addGroup(join("shop"));
        AWAIT.until("it is restored", () -> events.equals(List.of("start shop 1", "stop shop 1", "start shop 1")));

        deployer.close();
        assertBundles();
    }
}
