package org.consort.host.osgi;

import java.util.List;
import java.util.Map;
import org.consort.GroupSettings;

/** Reads the configuration of a group, for a container and for the doctor. */
public final class GroupConfiguration {

    private static final List<String> OWN_KEYS = List.of("name", "protocol", "transport", "seeds");
    private static final List<String> PLAIN_KEYS =
            List.of("name", "protocol", "transport", "seeds", "policy", "found", "abstractions", "workers", "security");

    private GroupConfiguration() {}

    /**
     * Returns the group's settings.
     *
     * @throws IllegalArgumentException if the name is missing or invalid, or a key without a dot is unknown
     */
    public static GroupSettings read(Map<String, Object> configuration) {
        Configuration given = new Configuration("org.consort.group", configuration);
        // Keys with dots are settings of the host, the protocol or a model; they are checked when those are there.
        given.allowPlain(PLAIN_KEYS);
        return new GroupSettings(
                given.required("name"),
                given.text("protocol", "ring"),
                given.text("transport", "tcp"),
                given.list("seeds"),
                given.without(OWN_KEYS));
    }
}
