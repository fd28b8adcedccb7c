package org.consort.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.consort.internal.osgi.ConfigurationVersion;
import org.junit.jupiter.api.Test;

class TransportServiceTest {

    @Test
    void osgi_bookkeeping_properties_and_unset_values_are_not_passed_on_as_settings() {
        Map<String, Object> properties = Map.of(
                "service.pid", "x",
                "service.factoryPid", "y",
                "component.name", "z",
                "component.id", 7L,
                "felix.fileinstall.filename", "f",
                "port", 7801,
                "loops", 0,
                "advertised", "",
                "crash.evidence", true);
        assertEquals(
                Map.of("port", "7801", "crash.evidence", "true"),
                TransportService.withoutUnset(
                        ConfigurationVersion.of(properties).settings()));
    }
}
