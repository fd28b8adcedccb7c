package org.consort.models.encoding;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value of a sealed interface as {@code name of the subtype | outline of the subtype (4 bytes) | value}. The
 * name only selects one of the permitted {@link Subtypes}, so the bytes can't make a reader load a class.
 */
final class SealedShape implements Shape {

    private record Variant(int outline, Shape shape) {}

    private final Subtypes subtypes;
    private final Map<String, Variant> variants = new TreeMap<>();

    SealedShape(Type sealed, Shapes lookup) {
        this.subtypes = new Subtypes(sealed);
        subtypes.byName()
                .forEach((name, type) -> variants.put(name, new Variant(lookup.outline(type), lookup.of(type))));
    }

    @Override
    public void check(Set<Type> seen) {
        variants.values().forEach(variant -> variant.shape().check(seen));
    }

    @Override
    public void write(@Nullable Object value, ValueWriter out) throws IOException {
        String name = subtypes.nameOf(requireNonNull(value));
        Variant variant = requireNonNull(variants.get(name));
        out.fields().putText(name).putInt(variant.outline());
        Components within = out.selected().within(name);
        out.raw(out.encode(variant.shape(), value, within == null ? Components.ALL : within));
    }

    @Override
    public @Nullable Object read(ValueReader in) {
        String name = in.fields.getText();
        Type type = subtypes.named(name);
        Variant variant = requireNonNull(variants.get(name));
        if (in.fields.getInt() != variant.outline()) {
            throw new IllegalArgumentException("the subtype " + type.getTypeName()
                    + " has changed between a record and an enum: give the changed subtype a new name");
        }
        return in.read(variant.shape(), in.selected().require(name));
    }
}
