package org.consort.spring.boot;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.consort.Group;
import org.consort.Registration;
import org.consort.objects.Codec;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Registers the {@link JsonEncoding} as the fallback encoding of each {@link Group} bean, before another bean can
 * create a map in that group.
 */
final class JsonFallback implements BeanPostProcessor, AutoCloseable {

    private final JsonEncoding encoding;
    private final Queue<Registration> registrations = new ConcurrentLinkedQueue<>();

    JsonFallback(BeanFactory beans) {
        encoding = new JsonEncoding(beans);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Group group) {
            registrations.add(Codec.registerFallback(group, encoding));
        }
        return bean;
    }

    @Override
    public void close() {
        registrations.forEach(Registration::close);
    }
}
