package org.consort.architecture;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;

/**
 * The rule that code which may run on an application's thread must wait for futures only through {@code Blocking}. The
 * Javadoc of {@code Blocking} explains why.
 */
final class Waiting {

    private static final Set<String> WAITERS =
            Set.of("org.consort.spi.Blocking", "org.consort.spi.CallbackFuture", "org.consort.spi.ValueFuture");
    private static final Set<String> METHODS = Set.of("get", "join", "invoke");

    private Waiting() {}

    /** Returns true if the rule applies to the module. All other modules wait only on their own threads. */
    static boolean appliesTo(Module module) {
        return module.path()
                .matches(
                        "api|(protocols|transports|abstractions)/.*|distribution/addons/.*/(api|model|deployer|service)|distribution/examples/.*|itests/junit");
    }

    static List<String> violations(JavaClasses classes) {
        return classes.stream()
                .filter(type -> !WAITERS.contains(type.getName()))
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> METHODS.contains(access.getName())
                        && access.getTargetOwner().isAssignableTo(Future.class))
                .map(JavaAccess::getDescription)
                .toList();
    }
}
