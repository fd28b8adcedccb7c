package org.consort.control;

import org.consort.PlainText;

/** Validates the names of change types and decision rules. */
final class TypeName {

    private static final int LIMIT = 64;

    private TypeName() {}

    static String check(String what, String name) {
        if (name.isEmpty() || name.length() > LIMIT || !name.chars().allMatch(TypeName::allowed)) {
            throw new IllegalArgumentException(what + " '" + PlainText.line(name) + "': use 1 to " + LIMIT
                    + " characters (letters, digits, '.', '_' or '-')");
        }
        return name;
    }

    private static boolean allowed(int c) {
        return c < 128 && (Character.isLetterOrDigit(c) || c == '.' || c == '_' || c == '-');
    }
}
