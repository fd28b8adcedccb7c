package org.consort.database.machine;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Presents already sorted rows as a {@code SortedMap}, from which a skip list can be built in linear time without any
 * search. Supports only iteration.
 */
final class SortedRows extends AbstractMap<byte[], RowVersions> implements SortedMap<byte[], RowVersions> {

    static final Comparator<byte[]> KEY_ORDER = Arrays::compareUnsigned;

    private final List<RowVersions> rows;

    SortedRows(List<RowVersions> rows) {
        this.rows = rows;
    }

    @Override
    public Comparator<byte[]> comparator() {
        return KEY_ORDER;
    }

    @Override
    public Set<Entry<byte[], RowVersions>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<byte[], RowVersions>> iterator() {
                return rows.stream().map(row -> Map.entry(row.key, row)).iterator();
            }

            @Override
            public int size() {
                return rows.size();
            }
        };
    }

    @Override
    public byte[] firstKey() {
        throw new UnsupportedOperationException();
    }

    @Override
    public byte[] lastKey() {
        throw new UnsupportedOperationException();
    }

    @Override
    public SortedMap<byte[], RowVersions> subMap(byte[] from, byte[] to) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SortedMap<byte[], RowVersions> headMap(byte[] to) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SortedMap<byte[], RowVersions> tailMap(byte[] from) {
        throw new UnsupportedOperationException();
    }
}
