package org.consort.metrics;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetricsPageTest {

    private static final String PROTOBUF =
            "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.6";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                PROTOBUF + ",application/openmetrics-text;version=1.0.0;q=0.5 | application/openmetrics-text",
                PROTOBUF + ",text/plain;version=0.0.4;q=0.2 | text/plain",
                " | text/plain"
            })
    void scraper_gets_a_text_format_that_it_accepts(String accept, String expected) {
        String type = MetricsPage.writerFor(accept).getContentType();

        assertTrue(type.startsWith(expected), type);
    }
}
