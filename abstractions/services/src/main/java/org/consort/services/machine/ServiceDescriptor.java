package org.consort.services.machine;

import java.util.List;
import java.util.Optional;
import org.consort.service.ServiceInfo;
import org.consort.service.ServiceSpec;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** The properties of a service that must be the same at all its replicas. */
record ServiceDescriptor(
        String name, String algorithm, String encoding, boolean isActive, boolean stateful, List<String> interfaces) {

    ServiceDescriptor {
        interfaces = List.copyOf(interfaces);
    }

    /** Whether an object that loads an old checkpoint has to execute calls again. */
    boolean replaysCalls() {
        return stateful && isActive();
    }

    /** See {@link ServiceSpec#ENDPOINT_PREFIX}. */
    boolean isEndpoint() {
        return !stateful && namesEndpoint(name);
    }

    static boolean namesEndpoint(String service) {
        return service.startsWith(ServiceSpec.ENDPOINT_PREFIX);
    }

    /** Returns the reason why an object with the other descriptor cannot replicate this service, or empty if it can. */
    Optional<String> incompatibility(ServiceDescriptor other) {
        if (!algorithm.equals(other.algorithm)) {
            return Optional.of(differs("algorithm", algorithm, other.algorithm));
        } else if (!encoding.equals(other.encoding)) {
            return Optional.of(differs("encoding", encoding, other.encoding));
        } else if (stateful != other.stateful) {
            return Optional.of(differs("state", stateful ? "yes" : "no", other.stateful ? "yes" : "no"));
        }
        return Optional.empty();
    }

    private String differs(String what, String here, String there) {
        return "service '" + name + "' has " + what + " '" + here + "' in this group, not '" + there
                + "': register all its objects with the same settings";
    }

    /** Returns the service as the public API presents it. */
    ServiceInfo info(long generation, List<ServiceInfo.Replica> replicas) {
        return new ServiceInfo(name, algorithm, interfaces, generation, replicas, 0, 0, "");
    }

    void writeTo(ByteWriter out) {
        out.putText(name);
        out.putText(algorithm);
        out.putText(encoding);
        out.putFlag(isActive);
        out.putFlag(stateful);
        out.putList(interfaces, ByteWriter::putText);
    }

    static ServiceDescriptor read(ByteReader in) {
        String name = in.getText(Limits.NAME_BYTES);
        if (name.isEmpty()) {
            throw new MalformedException("a service without a name");
        }
        String algorithm = in.getText(Limits.NAME_BYTES);
        String encoding = in.getText(Limits.NAME_BYTES);
        return new ServiceDescriptor(
                name,
                algorithm,
                encoding,
                in.getFlag(),
                in.getFlag(),
                in.getList(Limits.INTERFACES, each -> each.getText(Limits.NAME_BYTES)));
    }
}
