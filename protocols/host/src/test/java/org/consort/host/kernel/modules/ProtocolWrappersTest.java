package org.consort.host.kernel.modules;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.lang.reflect.Method;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtocolWrappersTest {

    /** The compiler does not report a wrapper that fails to override a default method, so this test checks it. */
    @ParameterizedTest
    @ValueSource(strings = {"GuardedProtocol", "GuardedContext", "InstalledProtocol"})
    void wrapper_overrides_every_default_method_of_its_interface(String wrapper) throws ClassNotFoundException {
        for (Method method :
                Class.forName("org.consort.host.kernel.modules." + wrapper).getMethods()) {
            assertFalse(method.isDefault(), method.getName());
        }
    }
}
