package com.example;

import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;

/** Greets all nodes of the cluster every second, and numbers the greetings with a shared counter. */
public class Greeter extends VerticleBase {

    public static void main(String[] arguments) {
        Vertx vertx = Vertx.builder().buildClustered().await();
        vertx.deployVerticle(new Greeter()).await();
    }

    @Override
    public Future<?> start() {
        long pid = ProcessHandle.current().pid();
        vertx.setPeriodic(1000, timer -> vertx.sharedData()
                .getCounter("greetings")
                .compose(counter -> counter.incrementAndGet())
                .onSuccess(number -> vertx.eventBus().publish("greetings", "greeting " + number + " from " + pid))
                .onFailure(Throwable::printStackTrace));
        return vertx.eventBus()
                .consumer("greetings", message -> System.out.println(message.body()))
                .completion();
    }
}
