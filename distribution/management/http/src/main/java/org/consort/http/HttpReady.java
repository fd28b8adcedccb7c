package org.consort.http;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.servlet.runtime.HttpServiceRuntime;

/**
 * A component that is active while the server is listening. Until the server listens, the component is reported as
 * missing, which makes {@code consort start} wait for the server.
 */
@Component(
        service = HttpReady.class,
        immediate = true,
        configurationPid = "org.consort.http",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class HttpReady {

    /** Called by Declarative Services when the server is available. */
    @Activate
    public HttpReady(@Reference HttpServiceRuntime server) {}
}
