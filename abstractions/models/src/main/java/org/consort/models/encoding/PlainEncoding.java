package org.consort.models.encoding;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.SoftReference;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.consort.models.encoding.ValueWriter.Purpose;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.replication.ValueEncoding;
import org.jspecify.annotations.Nullable;

/**
 * Encodes values by their declared types: numbers, texts, bytes, enums, records, JavaBeans, DTOs, optionals, lists,
 * sets, maps, arrays, the values of {@code java.time}, dates, URIs, and sealed interfaces that only records and enums
 * implement. The bytes never name a class to load. They begin with a fingerprint of the type's structure, so a value is
 * read correctly or not at all.
 *
 * <p>The encoding is canonical: sets and maps are sorted by their encoded bytes, so equal values have equal bytes at
 * every member. Only {@link #writeInOrder} is not.
 */
public final class PlainEncoding implements ValueEncoding {

    /** The name of this encoding. */
    public static final String NAME = "plain";

    /** The length of the header with which every encoded value begins. All values of one type have the same header. */
    public static final int HEADER_BYTES = 1 + Integer.BYTES;

    /** The first byte of every value. It never occurs in UTF-8, so a value can't be mistaken for a text. */
    public static final byte MARKER = (byte) 0xff;

    /**
     * The cached encoding of each type. A shape refers to its classes, and so to a bundle that may have been updated
     * since. Soft references allow the old bundle to be garbage-collected when memory runs short.
     */
    private final Map<Type, SoftReference<Shape>> shapes;

    private final Shapes lookup;

    /** See {@link #forType}. */
    private final @Nullable Bound bound;

    private record Bound(Type type, Shape shape) {}

    /** Creates the encoding. */
    public PlainEncoding() {
        this(new Shapes(false, Optional.empty()));
    }

    private PlainEncoding(Shapes lookup) {
        this(lookup, Collections.synchronizedMap(new WeakHashMap<>()), null);
    }

    private PlainEncoding(Shapes lookup, Map<Type, SoftReference<Shape>> shapes, @Nullable Bound bound) {
        this.lookup = lookup;
        this.shapes = shapes;
        this.bound = bound;
    }

    /**
     * Returns the same encoding, which reads and writes this type without the lock of the shared cache. It keeps the
     * type's classes loaded.
     */
    public PlainEncoding forType(Type type) {
        return new PlainEncoding(lookup, shapes, new Bound(type, shape(type)));
    }

    /**
     * Creates an encoding for stored values, whose records may gain and lose components. Its output is larger, because
     * it includes the names of the components. Unknown components are skipped, and missing ones are empty, zero or
     * null. A component whose type has changed is refused. A sealed interface may gain and lose subtypes, as an enum
     * may gain and lose constants: only a value of a subtype that the reader lacks is refused.
     *
     * @param fallback encodes the types that this class does not support, also within records. It also encodes
     *     JavaBeans, DTOs, {@code Date}, {@code URI}, {@code ArrayList}, {@code HashSet} and {@code HashMap}. The
     *     output is canonical only if the fallback's output is canonical
     */
    public static PlainEncoding evolving(Optional<ValueEncoding> fallback) {
        return new PlainEncoding(new Shapes(true, fallback));
    }

    /**
     * Returns a hash of the structure of these types. As long as the hash stays the same, values that were written
     * earlier can still be read.
     */
    public static int fingerprint(List<Type> types) {
        return Fingerprint.of(types, true);
    }

    /**
     * Returns a hash of the aspects of a type that must stay the same when it evolves, which is everything except its
     * {@link Components}.
     */
    public int outline(Type type) {
        return lookup.outline(type);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void check(Type type) {
        lookup.fresh().of(type).check(new HashSet<>());
    }

    @Override
    public void write(@Nullable Object value, Type type, OutputStream out) throws IOException {
        ValueWriter.write(shape(type), value, out, Components.ALL, null, Purpose.STORAGE);
    }

    /**
     * Writes a value whose sets and maps keep their order, if they define one.
     *
     * @return true if the bytes are those of {@link #write}; false if they may differ
     */
    public boolean writeInOrder(@Nullable Object value, Type type, OutputStream out) throws IOException {
        return ValueWriter.write(shape(type), value, out, Components.ALL, null, Purpose.TRANSFER);
    }

    /**
     * Writes the bytes by which replicas compare a value. They omit the record components that are not selected, which
     * only an {@link #evolving} encoding supports.
     */
    public void write(@Nullable Object value, Type type, OutputStream out, Components selected) throws IOException {
        ValueWriter.write(shape(type), value, out, selected, null, Purpose.HASH);
    }

    @Override
    public @Nullable Object read(ByteBuffer in, Type type) {
        return read(in, type, Components.ALL);
    }

    /**
     * Reads a value as if its type had only the selected parts. Record components that are not selected are left empty,
     * and enum constants and subtypes that are not selected are refused. Supported only by an {@link #evolving}
     * encoding.
     */
    public @Nullable Object read(ByteBuffer in, Type type, Components selected) {
        return read(in, type, selected, false);
    }

    /**
     * Like {@link #read(ByteBuffer, Type, Components)}, but skips only components that are null or have the value that
     * a reader fills in when they are missing: a primitive zero or false, or an empty optional, array, list, set or
     * map. A reader that lacks a component and one that has not selected it come to the same verdict. An encoding with
     * a fallback also refuses empty arrays and collections, because a value of the fallback can have the same bytes.
     *
     * @throws IllegalArgumentException if any other component is unknown to the type, or is not selected
     */
    public @Nullable Object readWhole(ByteBuffer in, Type type, Components selected) {
        return read(in, type, selected, true);
    }

    private @Nullable Object read(ByteBuffer in, Type type, Components selected, boolean isWhole) {
        try {
            ByteReader fields = ByteReader.of(in);
            Object value = shape(type).read(new ValueReader(fields, selected, null, isWhole));
            in.position(fields.position());
            return value;
        } catch (MalformedException | DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("the bytes of a value are invalid: " + e.getMessage(), e);
        }
    }

    /**
     * Reads a value in order to replace it, without losing the components that the type does not have. Supported only
     * by an {@link #evolving} encoding.
     *
     * @param stored bytes that {@link #read} accepts
     */
    public UnknownParts readForUpdate(byte[] stored, Type type) throws IOException {
        return UnknownParts.of(shape(type), stored);
    }

    private Shape shape(Type type) {
        if (bound != null && bound.type().equals(type)) {
            return bound.shape();
        }
        SoftReference<Shape> known = shapes.get(type);
        Shape shape = known == null ? null : known.get();
        if (shape == null) {
            int fingerprint = lookup.isEvolving() ? lookup.outline(type) : Fingerprint.of(List.of(type), false);
            shape = type == void.class || type == Void.class
                    ? lookup.fresh().of(type)
                    : new WithHeader(lookup.fresh().of(type), type.getTypeName(), fingerprint);
            shapes.put(type, new SoftReference<>(shape));
        }
        return shape;
    }

    private record WithHeader(Shape shape, String typeName, int fingerprint) implements Shape {
        @Override
        public void write(@Nullable Object value, ValueWriter out) throws IOException {
            out.fields().putByte(MARKER).putInt(fingerprint);
            shape.write(value, out);
        }

        @Override
        public @Nullable Object read(ValueReader in) {
            if ((byte) in.fields.getByte() != MARKER || in.fields.getInt() != fingerprint) {
                throw new IllegalArgumentException("the value was written with another type than " + typeName
                        + ", or with other components: read it with the type that wrote it");
            }
            return shape.read(in);
        }
    }
}
