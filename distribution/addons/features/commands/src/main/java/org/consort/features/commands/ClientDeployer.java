package org.consort.features.commands;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.commands.ApiRequest;
import org.consort.commands.Problem;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureReader;
import org.consort.feature.Features;
import org.consort.spi.feature.DeploymentProgress;

/** Changes features for a client. Only a client that may do so gets one, and handlers have no other way. */
final class ClientDeployer {

    private final ApiRequest request;
    private final Features features;

    /** @throws Problem if the client may not deploy */
    ClientDeployer(ApiRequest request) {
        // A browser adds the token that its user once gave to the console. So no page may deploy, not even ours.
        if (request.caller().isFromPage()) {
            throw new Problem(
                    Problem.FORBIDDEN,
                    "wrong-origin",
                    "a web page is not allowed to deploy features: use 'consort feature' or another program");
        }
        request.requireToken("features run code as the container's user");
        this.request = request;
        this.features = request.model(Features.class);
    }

    /** Reads the request's body, and downloads the bundles that it names. */
    FeatureArchive read(FeatureReader reader, Consumer<String> progress) {
        try {
            Optional<FeatureZip> local = request.attachment(FeatureZip.class);
            return local.isPresent()
                    ? reader.read(local.get().file, local.get().repositories, progress)
                    : reader.read(request.caller().input(), progress);
        } catch (IOException e) {
            throw Problem.bad("wrong-feature", String.valueOf(e.getMessage()));
        }
    }

    DeploymentProgress start(FeatureChange change, Consumer<String> lines) {
        return new DeploymentProgress(features, change, lines);
    }
}
