package org.consort.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;

/** Parses a histogram of the statistics: {@code <50us:3 <1ms:0 more:1}. Each number counts the values between the previous bound and this one. */
final class HistogramText {

    private HistogramText() {}

    /**
     * Returns the histogram as buckets, in seconds.
     *
     * @throws IllegalArgumentException if the text has another format
     */
    static ClassicHistogramBuckets read(String text) {
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        for (String step : text.split(" ")) {
            int colon = step.indexOf(':');
            buckets.bucket(bound(step.substring(0, Math.max(0, colon))), Long.parseLong(step.substring(colon + 1)));
        }
        return buckets.build();
    }

    private static double bound(String step) {
        if (step.equals("more")) {
            return Double.POSITIVE_INFINITY;
        }
        int unit = step.length() - 2;
        double perSecond = switch (step.substring(Math.max(0, unit))) {
            case "us" -> 1e6;
            case "ms" -> 1e3;
            default -> throw new IllegalArgumentException("invalid histogram bucket: '" + step + "'");
        };
        return Long.parseLong(step.substring(1, unit)) / perSecond;
    }
}
