package org.consort.services.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Constants;

class ExportedServiceTest {

    /** A nested interface. */
    public interface Shop {}

    /** An interface whose qualified name is too long to be a service name. */
    public interface ShopWithAVeryLongName {}

    private static ExportedService export(Class<?> type, Object object) {
        Map<String, Object> properties = Map.of(
                Constants.OBJECTCLASS, new String[] {type.getName()},
                ExportedService.INTERFACES, "*",
                ExportedService.GROUP, "orders");
        return ExportedService.of(object, properties::get);
    }

    @Test
    void service_name_defaults_to_the_interface_name_and_must_be_set_if_that_name_is_too_long() {
        assertEquals(
                "org.consort.services.osgi.ExportedServiceTest.Shop",
                export(Shop.class, new Shop() {}).name());

        String why = assertThrows(
                        IllegalArgumentException.class,
                        () -> export(ShopWithAVeryLongName.class, new ShopWithAVeryLongName() {}))
                .toString();
        assertTrue(why.contains("consort.service is missing"), why);
    }
}
