package com.example.shop;

import org.consort.spring.boot.IfLeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

@Component
class Reminders {

    private static final Logger LOG = LoggerFactory.getLogger(Reminders.class);

    @Scheduled(fixedRate = 1000)
    @IfLeader("billing")
    void remind() {
        LOG.info("Sending reminders");
    }
}
