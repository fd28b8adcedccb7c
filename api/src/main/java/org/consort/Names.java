package org.consort;

/** Checks the names of members, groups and modules. */
final class Names {

    private Names() {}

    static String check(String what, String name) {
        if (name.isEmpty()
                || name.length() > MemberId.NAME_LIMIT
                || !name.chars().allMatch(Names::allowed)) {
            throw new IllegalArgumentException(what + " '" + PlainText.line(name) + "': use 1 to " + MemberId.NAME_LIMIT
                    + " characters (letters, digits, '.', '_' or '-')");
        }
        return name;
    }

    private static boolean allowed(int c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '_' || c == '-';
    }
}
