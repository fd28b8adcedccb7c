package org.consort.equilibrium.machine;

/** Checks the names of agreements and move functions. */
final class AgreementNames {

    private AgreementNames() {}

    static boolean isName(String name) {
        return !name.isEmpty()
                && name.length() <= Limits.NAME_CHARACTERS
                && name.chars()
                        .allMatch(c -> c >= 'a' && c <= 'z'
                                || c >= 'A' && c <= 'Z'
                                || c >= '0' && c <= '9'
                                || c == '.'
                                || c == '_'
                                || c == '-');
    }

    static String check(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException("name '" + name + "': use 1 to " + Limits.NAME_CHARACTERS
                    + " characters of letters, digits, '.', '_' and '-'");
        }
        return name;
    }
}
