package org.consort.node;

import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.metatype.AttributeDefinition;
import org.osgi.service.metatype.ObjectClassDefinition;

/**
 * The fields of one kind of configuration.
 *
 * @param pid the PID of the configuration, or of its factory
 * @param name the display name
 * @param description the text that tools show
 * @param required fields that always have a value
 * @param optional all other fields
 */
record ObjectClassForm(
        String pid, String name, String description, List<AttributeForm> required, List<AttributeForm> optional)
        implements ObjectClassDefinition {

    @Override
    public String getID() {
        return pid;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public String getDescription() {
        return description;
    }

    @Override
    public AttributeDefinition[] getAttributeDefinitions(int filter) {
        return Stream.concat(
                        filter == OPTIONAL ? Stream.empty() : required.stream(),
                        filter == REQUIRED ? Stream.empty() : optional.stream())
                .toArray(AttributeDefinition[]::new);
    }

    @Override
    public @Nullable InputStream getIcon(int size) {
        return null;
    }
}
