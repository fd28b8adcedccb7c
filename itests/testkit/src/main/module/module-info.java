// Open, because JUnit calls the tests of the contract suites by reflection.
open module org.consort.testkit {
    requires transitive org.consort.api;
    requires transitive org.consort.host;
    requires transitive org.junit.jupiter.api;
    requires transitive org.junit.jupiter.params;
    requires jdk.management;
    requires static org.jspecify;

    exports org.consort.testkit.abstraction;
    exports org.consort.testkit.check;
    exports org.consort.testkit.fuzz;
    exports org.consort.testkit.protocol;
    exports org.consort.testkit.sim;
    exports org.consort.testkit.transport;
}
