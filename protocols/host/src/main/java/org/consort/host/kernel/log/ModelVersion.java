package org.consort.host.kernel.log;

import java.nio.ByteBuffer;
import java.util.function.ToIntFunction;
import org.consort.VersionLevel;
import org.consort.spi.MalformedException;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Entry;
import org.consort.spi.model.ModelFactory;

/** One version of a model, and the entries that it may apply at each version level. Any thread. */
public record ModelVersion(WireVersion wire, ToIntFunction<ByteBuffer> requiredLevel) {

    public static ModelVersion of(ModelFactory factory) {
        return new ModelVersion(factory.wire(), factory::requiredLevel);
    }

    /** For a stand-in, which keeps all entries for the next version. It refers to no class of the model's bundle. */
    public static ModelVersion absent(WireVersion last) {
        return new ModelVersion(last, payload -> 0);
    }

    /** Whether the level allows this entry. Allocates nothing, except during an upgrade. */
    public boolean allows(int level, Entry entry) {
        return level >= wire.minor() || allows(level, entry.payload());
    }

    /** Whether the level allows an entry with this payload. */
    public boolean allows(int level, ByteBuffer payload) {
        try {
            return level >= wire.minor()
                    || level != VersionLevel.NONE
                            && requiredLevel.applyAsInt(payload.slice().asReadOnlyBuffer()) <= level;
        } catch (MalformedException e) {
            // Every version's state machine rejects it.
            return true;
        }
    }
}
