package org.consort.service;

import java.util.regex.Pattern;
import org.consort.PlainText;

/** Checks the names of services and of their releases. */
final class ServiceNames {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final Pattern RELEASE = Pattern.compile("[ -~]{1,128}");

    private ServiceNames() {}

    static String check(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + PlainText.line(name)
                    + "' is not a valid service name: use 1 to 64 characters of [A-Za-z0-9._-]");
        }
        return name;
    }

    static void checkRelease(String name) {
        if (!RELEASE.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + PlainText.line(name)
                    + "' is not a valid release name: use 1 to 128 printable ASCII characters");
        }
    }
}
