package org.consort.memory;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consort.ConsortException;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.RejectedException;
import org.consort.spi.CallbackFuture;
import org.consort.spi.ValueFuture;
import org.consort.spi.memory.AtomicOperation;
import org.consort.spi.memory.RegionView;

/**
 * A region as one {@link Session} sees it: numbers and bytes at offsets, little-endian, in the modes that
 * {@link Memory} describes. Use it only on the session's thread.
 *
 * <p><em>Plain</em> access uses this member's replica. A read takes a few nanoseconds, and needs no lock and no
 * allocation, unless the session has unreleased writes near it. Each read sees the region as of one log position,
 * whatever its offset: a number is never torn, and an entry is never seen partially. A range of up to
 * {@link #MAX_READ_BYTES} is read as a whole.
 *
 * <p>Access outside the region throws {@link IndexOutOfBoundsException}. If the region does not exist at this member,
 * plain access throws {@link RejectedException}, and the futures of all other modes fail with that exception.
 */
public final class Region {

    /** Maximum number of bytes that are read at once. */
    public static final int MAX_READ_BYTES = 1 << 16;

    private final Session session;
    private final String name;
    private final StoreBuffer own;
    private final WrittenPages written;
    private RegionView view = new UnresolvedRegion();

    // Copies of the view's constants, with which plain access decides on its path before it calls the view.
    private long id;
    private long sizeBytes;

    Region(Session session, String name) {
        this.session = session;
        this.name = name;
        this.own = session.own();
        this.written = own.pages();
    }

    /** The region's name. */
    public String name() {
        return name;
    }

    /** The region's size, in bytes. */
    public long sizeBytes() {
        return at(0, 0).sizeBytes();
    }

    // Plain access

    /** Reads 1 byte. */
    public byte getByte(long offset) {
        return (byte) get(offset, 1);
    }

    /** Reads 2 bytes. */
    public short getShort(long offset) {
        return (short) get(offset, 2);
    }

    /** Reads 4 bytes. */
    public int getInt(long offset) {
        return (int) get(offset, 4);
    }

    /** Reads 8 bytes. */
    public long getLong(long offset) {
        RegionView here = view;
        if ((offset & (Long.MIN_VALUE | 7)) == 0 && offset <= sizeBytes - 8 && !written.mayContain(id, offset)) {
            long stamp = here.stamp();
            long value = here.word(offset >>> 3);
            if (here.validate(stamp)) {
                return value;
            }
        }
        return readNumber(offset, 8);
    }

    /** Reads 4 bytes. */
    public float getFloat(long offset) {
        return Float.intBitsToFloat((int) get(offset, 4));
    }

    /** Reads 8 bytes. */
    public double getDouble(long offset) {
        return Double.longBitsToDouble(getLong(offset));
    }

    /**
     * Reads bytes, all as of one log position.
     *
     * @param into the array to fill; at most {@link #MAX_READ_BYTES} long
     * @return {@code into}
     */
    public byte[] get(long offset, byte[] into) {
        checkLength(into.length);
        return StableReader.retrying(() -> {
            RegionView here = at(offset, into.length);
            own.absorb();
            boolean overlaps = written.mayOverlap(here.id(), offset, into.length);
            return StableReader.bytes(here, overlaps ? own : new StoreBuffer(), offset, into);
        });
    }

    /** Writes 1 byte. */
    public void setByte(long offset, byte value) {
        set(offset, 1, value);
    }

    /** Writes 2 bytes. */
    public void setShort(long offset, short value) {
        set(offset, 2, value);
    }

    /** Writes 4 bytes. */
    public void setInt(long offset, int value) {
        set(offset, 4, value);
    }

    /** Writes 8 bytes. */
    public void setLong(long offset, long value) {
        boolean isValid = (offset & 7) == 0 && offset <= sizeBytes - 8 && view.stamp() != RegionView.ENDED;
        if (!isValid || !session.hasRoom(8) || !own.putInLastLine(id, offset, value)) {
            set(offset, 8, value);
        }
    }

    /** Writes 4 bytes. */
    public void setFloat(long offset, float value) {
        set(offset, 4, Float.floatToRawIntBits(value));
    }

    /** Writes 8 bytes. */
    public void setDouble(long offset, double value) {
        setLong(offset, Double.doubleToRawLongBits(value));
    }

    /**
     * Writes bytes.
     *
     * @throws RejectedException with {@link MemoryError#LIMIT} if the write set would be larger than
     *     {@link Session#MAX_WRITE_SET_BYTES}
     */
    public void set(long offset, byte[] bytes) {
        RegionView here = at(offset, bytes.length);
        session.checkRoom(bytes.length);
        own.put(here.id(), offset, bytes);
    }

    // Acquire and release

    /** Reads a number from this member's replica, once all earlier requests of the session have completed. */
    public <T> CompletableFuture<T> getAcquire(NumberType<T> type, long offset) {
        return readWhenReady(session.acquire(), number(type, offset));
    }

    /** Reads up to {@link #MAX_READ_BYTES} bytes, once all earlier requests of the session have completed. */
    public CompletableFuture<byte[]> getAcquire(long offset, int length) {
        return readWhenReady(session.acquire(), bytes(offset, length));
    }

    /**
     * Writes a number, and publishes this write and all other unreleased writes of the session as one log entry.
     * Returns the index of that entry.
     */
    public <T> CompletableFuture<Long> setRelease(NumberType<T> type, long offset, T value) {
        return attempt(() -> {
            set(offset, type.width(), type.bits(value));
            return session.release();
        });
    }

    /**
     * Writes bytes, and publishes them and all other unreleased writes of the session as one log entry. Returns the
     * index of that entry.
     */
    public CompletableFuture<Long> setRelease(long offset, byte[] bytes) {
        return attempt(() -> {
            set(offset, bytes);
            return session.release();
        });
    }

    // Bounded staleness

    /** Reads a number from this member's replica, once the replica meets the staleness bound. */
    public <T> CompletableFuture<T> get(NumberType<T> type, long offset, StalenessBound bound) {
        return readWhenReady(session.syncIfStale(bound), number(type, offset));
    }

    /** Reads up to {@link #MAX_READ_BYTES} bytes, once this member's replica meets the staleness bound. */
    public CompletableFuture<byte[]> get(long offset, int length, StalenessBound bound) {
        return readWhenReady(session.syncIfStale(bound), bytes(offset, length));
    }

    // Volatile access

    /** Reads a number linearizably. The session also sees its own unreleased writes. */
    public <T> CompletableFuture<T> getVolatile(NumberType<T> type, long offset) {
        return readWhenReady(session.sync(), number(type, offset));
    }

    /**
     * Reads up to {@link #MAX_READ_BYTES} bytes linearizably and atomically. The session also sees its own unreleased
     * writes.
     */
    public CompletableFuture<byte[]> getVolatile(long offset, int length) {
        return readWhenReady(session.sync(), bytes(offset, length));
    }

    /**
     * Writes as {@link #setRelease(NumberType, long, Object)} does. Once it completes, every volatile read anywhere
     * sees it.
     */
    public <T> CompletableFuture<Long> setVolatile(NumberType<T> type, long offset, T value) {
        return setRelease(type, offset, value);
    }

    /** Writes as {@link #setRelease(long, byte[])} does. Once it completes, every volatile read anywhere sees it. */
    public CompletableFuture<Long> setVolatile(long offset, byte[] bytes) {
        return setRelease(offset, bytes);
    }

    // Atomic operations. Each of them also publishes the session's unreleased writes, in the same log entry and before
    // the operation itself.

    /** Sets the value if the current one is the expected one, bit for bit. Returns whether the value was set. */
    public <T> CompletableFuture<Boolean> compareAndSet(NumberType<T> type, long offset, T expected, T value) {
        long wanted = type.bits(expected);
        return exchangeIf(type, offset, new long[] {wanted, type.bits(value)}, bits -> bits == wanted);
    }

    /** Sets the value if the current one is the expected one, bit for bit. Returns the previous value. */
    public <T> CompletableFuture<T> compareAndExchange(NumberType<T> type, long offset, T expected, T value) {
        return exchangeIf(type, offset, new long[] {type.bits(expected), type.bits(value)}, type::value);
    }

    /** Sets the number at the given offset. Returns the previous value. */
    public <T> CompletableFuture<T> getAndSet(NumberType<T> type, long offset, T value) {
        return update(AtomicOperation.Kind.EXCHANGE, type, offset, value);
    }

    /** Adds to the value atomically. Returns the previous value. */
    public <T> CompletableFuture<T> getAndAdd(NumberType<T> type, long offset, T delta) {
        return update(AtomicOperation.Kind.ADD, type, offset, delta);
    }

    /** Applies a bitwise OR atomically. Returns the previous value. */
    public <T> CompletableFuture<T> getAndBitwiseOr(NumberType<T> type, long offset, T bits) {
        return update(AtomicOperation.Kind.OR, type, offset, bits);
    }

    /** Applies a bitwise AND atomically. Returns the previous value. */
    public <T> CompletableFuture<T> getAndBitwiseAnd(NumberType<T> type, long offset, T bits) {
        return update(AtomicOperation.Kind.AND, type, offset, bits);
    }

    /** Applies a bitwise XOR atomically. Returns the previous value. */
    public <T> CompletableFuture<T> getAndBitwiseXor(NumberType<T> type, long offset, T bits) {
        return update(AtomicOperation.Kind.XOR, type, offset, bits);
    }

    private <R> CompletableFuture<R> exchangeIf(NumberType<?> type, long offset, long[] bits, Function<Long, R> value) {
        checkAligned(type, offset);
        return attempt(() -> session.publish(
                Optional.of(new AtomicOperation(
                        AtomicOperation.Kind.EXCHANGE_IF,
                        idOf(type, offset),
                        offset,
                        type.primitive(),
                        bits[0],
                        bits[1])),
                value));
    }

    private <T> CompletableFuture<T> update(AtomicOperation.Kind kind, NumberType<T> type, long offset, T operand) {
        checkAligned(type, offset);
        return attempt(() -> session.publish(
                Optional.of(
                        new AtomicOperation(kind, idOf(type, offset), offset, type.primitive(), 0, type.bits(operand))),
                type::value));
    }

    private static void checkAligned(NumberType<?> type, long offset) {
        if (offset % type.width() != 0) {
            throw new IllegalArgumentException("an atomic operation on a " + type + " at offset " + offset
                    + " is not aligned: use a multiple of " + type.width());
        }
    }

    private long idOf(NumberType<?> type, long offset) {
        return at(offset, type.width()).id();
    }

    private static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> request) {
        try {
            return request.get();
        } catch (ConsortException e) {
            return CallbackFuture.failed(e);
        }
    }

    private long get(long offset, int width) {
        RegionView here = view;
        int shift = (int) (offset & 7) * 8;
        if (shift + 8 * width <= Long.SIZE
                && offset >= 0
                && offset <= sizeBytes - width
                && !written.mayContain(id, offset)) {
            long stamp = here.stamp();
            long value = here.word(offset >>> 3) >>> shift;
            if (here.validate(stamp)) {
                return value;
            }
        }
        return readNumber(offset, width);
    }

    private void set(long offset, int width, long bits) {
        at(offset, width);
        session.checkRoom(width);
        own.put(id, offset, width, bits);
    }

    private long readNumber(long offset, int width) {
        own.absorb();
        return StableReader.retrying(() -> StableReader.number(at(offset, width), own, offset, width));
    }

    /** Returns the current view of the region, after checking that the given range lies within the region. */
    private RegionView at(long offset, long length) {
        if (view.stamp() == RegionView.ENDED) {
            view = session.backend().regionView(name).orElseThrow(() -> StableReader.missing(name));
            id = view.id();
            sizeBytes = view.sizeBytes();
        }
        if (offset < 0 || offset > sizeBytes - length) {
            throw outside(offset, length);
        }
        return view;
    }

    private IndexOutOfBoundsException outside(long offset, long length) {
        return new IndexOutOfBoundsException(length + " bytes at offset " + offset + " are outside region '" + name
                + "', which has " + view.sizeBytes() + " bytes");
    }

    private static void checkLength(int length) {
        if (length < 0 || length > MAX_READ_BYTES) {
            throw new IllegalArgumentException(
                    length + " bytes can't be read at once: read 0 to " + MAX_READ_BYTES + " bytes at a time");
        }
    }

    private static <T> DeferredRead<T> number(NumberType<T> type, long offset) {
        int width = type.width();
        return new DeferredRead<>(
                offset, width, (view, own) -> type.value(StableReader.number(view, own, offset, width)));
    }

    private static DeferredRead<byte[]> bytes(long offset, int length) {
        checkLength(length);
        return new DeferredRead<>(
                offset, length, (view, own) -> StableReader.bytes(view, own, offset, new byte[length]));
    }

    /**
     * Performs the read when {@code ready} completes, possibly on another thread. The read sees everything that the
     * session has written up to this call.
     */
    private <T> CompletableFuture<T> readWhenReady(CompletableFuture<Receipt> ready, DeferredRead<T> read) {
        StoreBuffer seen = seen(read);
        return ValueFuture.of(Outcome.of(ready)
                .thenApply(reply -> reply.isDone() ? read.done(session, name, seen) : reply.asFailure()));
    }

    private StoreBuffer seen(DeferredRead<?> read) {
        own.absorb();
        try {
            RegionView here = at(read.offset(), read.length());
            return own.part(here.id(), read.offset(), read.length());
        } catch (ConsortException e) {
            // The region is unavailable now, but may exist by the time the read runs. It may then be the same region as
            // in the last view, so include the session's writes to that region.
            return own.part(view.id(), read.offset(), read.length());
        }
    }
}
