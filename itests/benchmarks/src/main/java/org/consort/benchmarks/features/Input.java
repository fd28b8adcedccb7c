package org.consort.benchmarks.features;

import java.util.Locale;

/**
 * What a row operates on. An input has at most one size that the run can increase.
 *
 * @param template the description, with {@code %d} in place of the size
 * @param size the usual size; 0 if there is none
 * @param workGrowth the factor by which the work of one operation grows at {@link #GROWTH} times the size
 * @param isNearLimit whether the products reject {@link #GROWTH} times the size, so that growth is measured from a
 *     smaller size up to the usual one
 */
record Input(String template, int size, int workGrowth, boolean isNearLimit) {

    /** The factor by which {@code growth=yes} increases each size. */
    static final int GROWTH = 10;

    /** An input that has no size. */
    static Input fixed(String text) {
        return new Input(text, 0, 1, false);
    }

    /** An input that each operation processes completely, such as a value that it writes. */
    static Input touched(String template, int size) {
        return new Input(template, size, GROWTH, false);
    }

    /** An input whose size should not affect the time of an operation, such as the other rows of a table. */
    static Input untouched(String template, int size) {
        return new Input(template, size, 1, false);
    }

    /** A value or message of this size. */
    static Input bytes(int size) {
        return touched("%d B", size);
    }

    /** Returns this input, marked as too close to a limit of a product to grow. */
    Input nearLimit() {
        return new Input(template, size, workGrowth, true);
    }

    /** Returns the size at which the row is repeated to measure growth. */
    int secondSize() {
        return isNearLimit ? size / GROWTH : size * GROWTH;
    }

    boolean hasSize() {
        return size > 0;
    }

    String text() {
        return String.format(Locale.ROOT, template, size);
    }
}
