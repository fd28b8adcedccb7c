package org.consort.internal;

/** The mark that some editors put at the beginning of a UTF-8 file. */
public final class ByteOrderMark {

    /** The mark, decoded as UTF-8. */
    public static final String TEXT = "\ufeff";

    /** The mark, decoded as ISO 8859-1, which is the encoding of properties files. */
    private static final String AS_LATIN_1 = "\u00ef\u00bb\u00bf";

    private ByteOrderMark() {}

    /** Removes the mark from the beginning of a text that was decoded as UTF-8. */
    public static String strip(String text) {
        return text.startsWith(TEXT) ? text.substring(TEXT.length()) : text;
    }

    /** Returns true if a text that another program has decoded begins with the mark. */
    public static boolean begins(String text) {
        return text.startsWith(TEXT) || text.startsWith(AS_LATIN_1);
    }
}
