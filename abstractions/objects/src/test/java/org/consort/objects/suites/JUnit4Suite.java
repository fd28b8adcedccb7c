package org.consort.objects.suites;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.Result;

/**
 * Runs the tests of a JUnit 4 class as JUnit 5 dynamic tests, so that they can use a group that
 * {@code ConsortExtension} provides.
 */
final class JUnit4Suite {

    private JUnit4Suite() {}

    static Stream<DynamicTest> of(Class<?> type) {
        return Request.aClass(type).getRunner().getDescription().getChildren().stream()
                .map(Description::getMethodName)
                .map(name -> DynamicTest.dynamicTest(name, () -> run(Request.method(type, name), 1)));
    }

    static void run(Request request, int minTests) {
        Result result = new JUnitCore().run(request);
        if (!result.wasSuccessful()) {
            throw new AssertionError(
                    result.getFailures().toString(), result.getFailures().get(0).getException());
        }
        assertTrue(result.getRunCount() >= minTests, "only " + result.getRunCount() + " tests ran");
    }
}
