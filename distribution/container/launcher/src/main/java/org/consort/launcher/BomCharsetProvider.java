package org.consort.launcher;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.charset.spi.CharsetProvider;
import java.util.Iterator;
import java.util.List;
import org.consort.internal.ByteOrderMark;
import org.jspecify.annotations.Nullable;

/**
 * Provides a UTF-8 charset that skips a byte order mark. It is needed because a charset name is the only way to control
 * how Felix File Install reads a file.
 */
public final class BomCharsetProvider extends CharsetProvider {

    static final String NAME = "x-consort-utf-8-bom";
    private static final Charset CHARSET = new BomCharset();

    @Override
    public Iterator<Charset> charsets() {
        return List.of(CHARSET).iterator();
    }

    @Override
    public @Nullable Charset charsetForName(String name) {
        return NAME.equalsIgnoreCase(name) ? CHARSET : null;
    }

    private static final class BomCharset extends Charset {
        BomCharset() {
            super(NAME, new String[0]);
        }

        @Override
        public boolean contains(Charset other) {
            return true;
        }

        @Override
        public CharsetDecoder newDecoder() {
            return new Decoder();
        }

        @Override
        public CharsetEncoder newEncoder() {
            return StandardCharsets.UTF_8.newEncoder();
        }
    }

    private static final class Decoder extends CharsetDecoder {
        private static final ByteBuffer MARK = StandardCharsets.UTF_8.encode(ByteOrderMark.TEXT);

        private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
        private boolean begun;

        Decoder() {
            super(CHARSET, 1, 1);
        }

        @Override
        protected CoderResult decodeLoop(ByteBuffer in, CharBuffer out) {
            int start = in.position();
            if (!begun
                    && in.remaining() >= MARK.limit()
                    && in.slice(start, MARK.limit()).equals(MARK)) {
                in.position(start + MARK.limit());
            }
            CoderResult result = utf8.decode(in, out, false);
            begun |= in.position() > start;
            return result;
        }

        @Override
        protected void implReset() {
            begun = false;
        }
    }
}
