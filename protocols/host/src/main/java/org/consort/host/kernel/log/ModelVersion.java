package org.consort.host.kernel.log;

import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;
import org.consort.VersionLevel;
import org.consort.spi.MalformedException;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Entry;
import org.consort.spi.model.ModelFactory;

/**
 * One version of a model: its wire version, and a function that returns the version level that an entry requires. May
 * be used from any thread.
 */
public record ModelVersion(WireVersion wire, ToIntFunction<ByteBuffer> requiredLevel) {

    public static ModelVersion of(ModelFactory factory) {
        return new ModelVersion(factory.wire(), factory::requiredLevel);
    }

    /**
     * Returns the version for a stand-in, which buffers all entries for the next version. It refers to no class of the
     * model's bundle.
     */
    public static ModelVersion absent(WireVersion last) {
        return new ModelVersion(last, payload -> 0);
    }

    /** Returns true if the given version level allows the entry. It allocates nothing, except during an upgrade. */
    public boolean allows(int level, Entry entry) {
        return level >= wire.minor() || allows(level, entry.payload());
    }

    /** Returns true if the given version level allows an entry with the given payload. */
    public boolean allows(int level, ByteBuffer payload) {
        try {
            return level >= wire.minor()
                    || level != VersionLevel.NONE
                            && requiredLevel.applyAsInt(payload.slice().asReadOnlyBuffer()) <= level;
        } catch (MalformedException e) {
            // A malformed entry is allowed at any level, because the state machine of every version rejects it in the
            // same way.
            return true;
        }
    }
}
