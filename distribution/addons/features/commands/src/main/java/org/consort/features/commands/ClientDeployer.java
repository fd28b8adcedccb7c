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

/**
 * Deploys features on behalf of a client. An instance can be created only for a client that is allowed to deploy, and
 * request handlers have no other way to change features.
 */
final class ClientDeployer {

    private final ApiRequest request;
    private final Features features;

    /**
     * Checks that the request's client is allowed to deploy features.
     *
     * @throws Problem if the client may not deploy
     */
    ClientDeployer(ApiRequest request) {
        // Reject all web pages, including Consort's own console, because a browser automatically adds the token that
        // its user once entered for the console.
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

    /** Reads the feature from the request's body, and downloads the bundles that the feature names. */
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
