package org.consort.host.kernel.modules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.base.security.SecuritySettings;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupModulesTest implements ModuleRegistry {

    private final Map<String, Transport> installed = new TreeMap<>();

    private record Port(String type, String address, boolean isExposed) implements Transport {
        @Override
        public Channel open(ChannelRequest request, ChannelHandler handler) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void group_without_security_refuses_a_reconfigured_transport_whose_port_is_now_exposed(boolean isExposed) {
        SecuritySettings unprotected = SecuritySettings.of(new Settings("group", Map.of()));
        GroupModules modules = new GroupModules(
                new WorkingModules(this), List.of(), GroupSecurity.read("orders", unprotected, () -> {}));
        installed.put("second", new Port("tcp", "a:1", false));
        modules.transport("second").leave();

        Transport next = new Port("tcp", "a:1", isExposed);
        installed.put("second", next);

        assertEquals(isExposed, modules.installedTransport("second").isEmpty());
    }

    @Override
    public Transport transport(String name) {
        return Objects.requireNonNull(installed.get(name));
    }

    @Override
    public boolean hasTransport(String name) {
        return installed.containsKey(name);
    }

    @Override
    public Map<String, Transport> openTransports() {
        return installed;
    }

    @Override
    public List<ProtocolFactory> protocols() {
        return List.of();
    }

    @Override
    public List<ModelFactory> abstractions() {
        return List.of();
    }

    @Override
    public void close() {}
}
