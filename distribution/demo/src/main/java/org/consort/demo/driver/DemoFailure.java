package org.consort.demo.driver;

/** Thrown when a step of the demo does not have its expected result. */
final class DemoFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    DemoFailure(String message) {
        super(message);
    }
}
