package com.example.shop;

import org.consort.objects.Grant;
import org.consort.spring.boot.Leader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

@Component
class Billing {

    private static final Logger LOG = LoggerFactory.getLogger(Billing.class);

    @Leader("billing")
    void run(Grant grant) throws InterruptedException {
        while (true) {
            LOG.info("Billing with token {}", grant.fencingToken());
            Thread.sleep(5000);
        }
    }
}
