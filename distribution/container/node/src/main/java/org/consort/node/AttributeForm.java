package org.consort.node;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.metatype.AttributeDefinition;

/**
 * One field of a form: text, or a list of texts.
 *
 * @param key in the configuration
 * @param name the display name
 * @param description what it does, in a sentence
 * @param byDefault the value that counts if none is given; empty if there is none
 * @param isList whether it takes several
 * @param options what can be chosen from, in this order, with a name for each; empty for free text
 */
record AttributeForm(
        String key,
        String name,
        String description,
        Optional<String> byDefault,
        boolean isList,
        Map<String, String> options)
        implements AttributeDefinition {

    /** Free text. */
    static AttributeForm text(String key, String name, String description) {
        return new AttributeForm(key, name, description, Optional.empty(), false, Map.of());
    }

    /** A list of texts. */
    static AttributeForm list(String key, String name, String description) {
        return new AttributeForm(key, name, description, Optional.empty(), true, Map.of());
    }

    /** A choice among options; the first is the default. */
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

    /** The component that gets the configuration says what is wrong with it. */
    @Override
    public @Nullable String validate(String value) {
        return null;
    }

    @Override
    public String @Nullable [] getDefaultValue() {
        return byDefault.map(value -> new String[] {value}).orElse(null);
    }
}
