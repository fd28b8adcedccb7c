package org.consort.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Hashtable;
import java.util.Map;
import java.util.stream.Stream;
import org.consort.spi.protocol.ProtocolFactory;
import org.junit.jupiter.api.Test;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.metatype.AttributeDefinition;
import org.osgi.service.metatype.ObjectClassDefinition;

class ConsortMetaTypeTest {

    private static <T> T as(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Returns the forms of a container that has the given protocols, and one group with the given configuration. */
    private static ConsortMetaType forms(Map<String, String> group, String... protocols) {
        ServiceReference<?>[] services = Stream.of(protocols)
                .map(name -> as(ServiceReference.class, (proxy, asked, arguments) -> name))
                .toArray(ServiceReference<?>[]::new);
        Configuration configuration =
                as(Configuration.class, (proxy, asked, arguments) -> new Hashtable<String, Object>(group));
        return new ConsortMetaType(
                as(
                        BundleContext.class,
                        (proxy, asked, arguments) ->
                                arguments[0].equals(ProtocolFactory.class.getName()) ? services : null),
                as(ConfigurationAdmin.class, (proxy, asked, arguments) -> new Configuration[] {configuration}));
    }

    private static AttributeDefinition field(ConsortMetaType forms, String key) {
        return Stream.of(forms.getObjectClassDefinition(ConsortMetaType.GROUP, null)
                        .getAttributeDefinitions(ObjectClassDefinition.ALL))
                .filter(field -> field.getID().equals(key))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void form_choices_include_the_installed_modules_and_the_currently_configured_values() {
        ConsortMetaType forms = forms(Map.of("protocol", "gone", "security", "unknown"), "sequencer", "quorum");

        assertArrayEquals(
                new String[] {"", "quorum", "sequencer", "gone"},
                field(forms, "protocol").getOptionValues());
        assertArrayEquals(
                new String[] {"Not set", "Quorum (Raft)", "sequencer", "gone"},
                field(forms, "protocol").getOptionLabels());
        assertArrayEquals(new String[] {""}, field(forms, "protocol").getDefaultValue());
        assertArrayEquals(new String[] {""}, field(forms, "transport").getOptionValues());
        assertArrayEquals(
                new String[] {"", "authenticated", "encrypted", "none", "unknown"},
                field(forms, "security").getOptionValues());
    }

    @Test
    void node_configuration_has_a_form_and_an_unrelated_pid_is_rejected() {
        ConsortMetaType forms = forms(Map.of());

        assertEquals(
                "name",
                forms.getObjectClassDefinition(ConsortMetaType.NODE, null)
                        .getAttributeDefinitions(ObjectClassDefinition.REQUIRED)[0]
                        .getID());
        assertThrows(IllegalArgumentException.class, () -> forms.getObjectClassDefinition("org.consort.http", null));
    }
}
