package com.example.shop;

import org.consort.objects.Lease;
import org.consort.spring.boot.Leader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

@Component
class Billing {

    private static final Logger LOG = LoggerFactory.getLogger(Billing.class);

    @Leader("billing")
    void run(Lease lease) throws InterruptedException {
        while (true) {
            LOG.info("Billing with token {}", lease.fencingToken());
            Thread.sleep(5000);
        }
    }
}
