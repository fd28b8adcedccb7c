package org.consort.database.machine;

import java.util.Arrays;

/**
 * Searches the entries of a {@link RowTree} node without loading each key that it compares, which would take two cache
 * misses. It keeps the four bytes of each key that follow the prefix which all keys of the node share. Only equal
 * abbreviations need the whole keys. Immutable.
 */
final class AbbreviatedKeys {

    /** Any key that begins with the shared prefix. */
    private final byte[] sample;

    private final int prefixBytes;
    private final int[] abbreviations;

    private AbbreviatedKeys(Keyed[] entries) {
        this.sample = entries.length == 0 ? RowVersion.NO_VALUE : entries[0].key;
        this.prefixBytes = entries.length < 2 ? 0 : Arrays.mismatch(sample, entries[entries.length - 1].key);
        this.abbreviations = new int[entries.length];
    }

    /** Abbreviates distinct, sorted keys. */
    static AbbreviatedKeys of(Keyed[] entries) {
        return new AbbreviatedKeys(entries).fill(entries, 0, entries.length);
    }

    /** Like {@link #of}, but reuses the abbreviations of the first and last entries, as far as they are the same. */
    AbbreviatedKeys derived(Keyed[] own, Keyed[] changed) {
        if (own == changed) {
            return this;
        }
        AbbreviatedKeys derived = new AbbreviatedKeys(changed);
        int reusable = derived.prefixBytes == prefixBytes ? Math.min(own.length, changed.length) : 0;
        int leading = 0;
        while (leading < reusable && own[leading] == changed[leading]) {
            leading++;
        }
        int trailing = 0;
        while (leading + trailing < reusable
                && own[own.length - 1 - trailing] == changed[changed.length - 1 - trailing]) {
            trailing++;
        }
        System.arraycopy(abbreviations, 0, derived.abbreviations, 0, leading);
        System.arraycopy(
                abbreviations, own.length - trailing, derived.abbreviations, changed.length - trailing, trailing);
        return derived.fill(changed, leading, changed.length - trailing);
    }

    private AbbreviatedKeys fill(Keyed[] entries, int from, int to) {
        for (int i = from; i < to; i++) {
            abbreviations[i] = abbreviation(entries[i].key);
        }
        return this;
    }

    /** A short key is padded with zeros, so a smaller abbreviation implies a smaller key. */
    private int abbreviation(byte[] key) {
        int bits = 0;
        for (int i = prefixBytes; i < prefixBytes + Integer.BYTES; i++) {
            bits = bits << Byte.SIZE | (i < key.length ? key[i] & 0xff : 0);
        }
        return bits ^ Integer.MIN_VALUE;
    }

    /** Returns the index of the entry with this key, or else the bitwise complement of its insertion point. */
    int search(Keyed[] entries, byte[] wanted) {
        int byPrefix = Arrays.compareUnsigned(sample, 0, prefixBytes, wanted, 0, Math.min(prefixBytes, wanted.length));
        if (byPrefix != 0) {
            return ~(byPrefix > 0 ? 0 : entries.length);
        }
        int abbreviation = abbreviation(wanted);
        int low = 0;
        int high = abbreviations.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = abbreviations[middle] == abbreviation
                    ? Arrays.compareUnsigned(entries[middle].key, wanted)
                    : Integer.compare(abbreviations[middle], abbreviation);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return ~low;
    }
}
