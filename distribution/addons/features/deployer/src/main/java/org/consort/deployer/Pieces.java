package org.consort.deployer;

import java.nio.ByteBuffer;
import java.util.List;

/** The contents of a file, in small arrays. A heap that is nearly full may have no room for one large array. */
record Pieces(List<byte[]> arrays) {

    int length() {
        return arrays.stream().mapToInt(piece -> piece.length).sum();
    }

    /** Returns the contents in one array. Meant for small files. */
    byte[] joined() {
        ByteBuffer whole = ByteBuffer.allocate(length());
        arrays.forEach(whole::put);
        return whole.array();
    }
}
