package com.example.shop;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves the metrics on the application's port, because Prometheus can't reach the Actuator of a pod. */
@RestController
class Metrics {

    private final ObjectProvider<PrometheusMeterRegistry> registry;

    Metrics(ObjectProvider<PrometheusMeterRegistry> registry) {
        this.registry = registry;
    }

    @GetMapping(path = "/metrics", produces = "text/plain;version=0.0.4")
    String scrape() {
        return registry.getObject().scrape();
    }
}
