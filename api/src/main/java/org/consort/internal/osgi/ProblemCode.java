package org.consort.internal.osgi;

import static org.consort.Health.Severity.DEGRADED;
import static org.consort.Health.Severity.NOT_READY;

import org.consort.Health;

/** The kinds of problem that a container can have, in addition to the conditions of its groups. */
public enum ProblemCode {
    /** The framework has not reached its start level. */
    STARTING(NOT_READY, false, "the container is still starting"),
    /** No group is configured, or a configured group is not open. */
    GROUP_NOT_OPEN(NOT_READY, false, "a group is not open"),
    /** The check of an extension fails. */
    EXTENSION_NOT_READY(NOT_READY, false, "an extension is not ready"),
    /** A configuration has a mistake, or nothing reads it. */
    CONFIGURATION_REJECTED(DEGRADED, true, "a configuration is not used"),
    /** A configuration has not taken effect yet. */
    CONFIGURATION_PENDING(DEGRADED, false, "a configuration has not been applied yet"),
    /** A component could not start, or has stopped working. */
    COMPONENT_FAILED(DEGRADED, true, "a component has failed"),
    /** A component lacks something that it needs. */
    COMPONENT_WAITING(DEGRADED, false, "a component is waiting"),
    /** The node does not use what a bundle offers. */
    BUNDLE_REJECTED(DEGRADED, true, "a bundle is rejected"),
    /** A bundle is not installed, resolved or started, or provides nothing. */
    BUNDLE_INACTIVE(DEGRADED, false, "a bundle does not run"),
    /** Bundles still use the classes of a Consort bundle that was replaced. */
    REFRESH_NEEDED(DEGRADED, true, "bundles need a refresh"),
    /** Clients would deny the certificate of a server, for example because it has expired. */
    CERTIFICATE_UNUSABLE(DEGRADED, false, "a certificate is unusable"),
    /** The files of a server's certificate have changed, but can't be used. */
    CERTIFICATE_REJECTED(DEGRADED, false, "a renewed certificate is rejected"),
    /** The certificate of a server expires soon. */
    CERTIFICATE_EXPIRING(DEGRADED, false, "a certificate expires soon"),
    /** A source of problems has failed, or does not answer. */
    CHECK_FAILED(DEGRADED, false, "a part of the node does not report its problems"),
    /** A component works, with a limitation. */
    COMPONENT_LIMITED(Health.Severity.NOTICE, false, "a component works with a limitation");

    private final Health.Severity severity;
    private final boolean isLasting;
    private final String summary;

    ProblemCode(Health.Severity severity, boolean isLasting, String summary) {
        this.severity = severity;
        this.isLasting = isLasting;
        this.summary = summary;
    }

    /**
     * Returns a problem of this kind.
     *
     * @param subject the name of the file, bundle or component
     * @param message a sentence that names the subject, and says what happened and what to do
     */
    public Health.Problem of(String subject, String message) {
        return of(subject, summary, message);
    }

    /** Returns a problem of this kind with its own text for clients without credentials. */
    public Health.Problem of(String subject, String ownSummary, String message) {
        return new Health.Problem(name(), subject, severity, ownSummary, message, isLasting);
    }
}
