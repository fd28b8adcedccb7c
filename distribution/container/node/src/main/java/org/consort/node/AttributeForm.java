package org.consort.node;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.metatype.AttributeDefinition;

/**
 * One field of a configuration form, which holds a string or a list of strings.
 *
 * @param key the key in the configuration
 * @param name the display name
 * @param description a sentence that explains the setting
 * @param byDefault the value that applies if none is given; empty if there is no default
 * @param isList whether the field takes several values
 * @param options the values to choose from, in display order, each mapped to its label; empty for free text
 */
record AttributeForm(
        String key,
        String name,
        String description,
        Optional<String> byDefault,
        boolean isList,
        Map<String, String> options)
        implements AttributeDefinition {

    /** Returns a field for free text. */
    static AttributeForm text(String key, String name, String description) {
        return new AttributeForm(key, name, description, Optional.empty(), false, Map.of());
    }

    /** Returns a field for a list of strings. */
    static AttributeForm list(String key, String name, String description) {
        return new AttributeForm(key, name, description, Optional.empty(), true, Map.of());
    }

    /** Returns a field with a choice among options. The first option is the default. */
    static AttributeForm choice(String key, String name, String description, Map<String, String> options) {
        return new AttributeForm(
                key, name, description, Optional.of(options.keySet().iterator().next()), false, options);
    }

    @Override
    public String getID() {
        return key;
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
    public int getCardinality() {
        return isList ? Integer.MAX_VALUE : 0;
    }

    @Override
    public int getType() {
        return STRING;
    }

    @Override
    public String @Nullable [] getOptionValues() {
        return options.isEmpty() ? null : options.keySet().toArray(String[]::new);
    }

    @Override
    public String @Nullable [] getOptionLabels() {
        return options.isEmpty() ? null : options.values().toArray(String[]::new);
    }

    /** Performs no validation. The component that receives the configuration reports invalid values. */
    @Override
    public @Nullable String validate(String value) {
        return null;
    }

    @Override
    public String @Nullable [] getDefaultValue() {
        return byDefault.map(value -> new String[] {value}).orElse(null);
    }
}
