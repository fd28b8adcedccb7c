package org.consort.spring.boot;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Thrown if Consort cannot start because of invalid or missing properties. */
final class ConsortPropertyException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String names;

    ConsortPropertyException(String names, String why) {
        super("Consort can't start because of " + names + ": " + why);
        this.names = names;
    }

    static final class Analyzer extends AbstractFailureAnalyzer<ConsortPropertyException> {
        @Override
        protected FailureAnalysis analyze(Throwable failure, ConsortPropertyException cause) {
            return new FailureAnalysis(
                    cause.getMessage(),
                    "Correct " + cause.names
                            + "; see docs/guide/spring.md. To run a single instance, set consort.local=true instead of the seeds.",
                    cause);
        }
    }
}
