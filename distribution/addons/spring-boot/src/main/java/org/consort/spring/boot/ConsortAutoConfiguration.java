package org.consort.spring.boot;

import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import net.javacrumbs.shedlock.core.LockProvider;
import org.consort.Group;
import org.consort.Node;
import org.consort.micrometer.ConsortMetrics;
import org.consort.shedlock.ConsortLockProvider;
import org.consort.spring.integration.ConsortLockRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.function.SingletonSupplier;

/**
 * Provides a {@link Node}, its {@link Group}, and an adapter for each framework on the class path, unless the
 * application has its own.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
public class ConsortAutoConfiguration {

    @Bean
    ConsortProperties consortProperties(Environment environment) {
        return new ConsortProperties(environment);
    }

    @Bean
    @ConditionalOnMissingBean
    Node consortNode(ConsortProperties properties) {
        return properties.startNode();
    }

    /**
     * Joins the group. The bean is never lazy, because the other members depend on this member joining, for example for
     * a majority.
     */
    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean
    Group consortGroup(ConsortProperties properties, Node node) {
        return properties.join(node);
    }

    /**
     * Collects all groups from the bean factory, because an injected list would lack the group beans that are not
     * default candidates.
     */
    @Bean
    Groups consortGroups(ListableBeanFactory beans) {
        return new Groups(List.copyOf(beans.getBeansOfType(Group.class).values()));
    }

    @Bean
    @Lazy(false)
    Liveness consortLiveness(
            Groups groups, ApplicationEventPublisher events, ObjectProvider<ApplicationAvailability> availability) {
        return new Liveness(groups.all(), events, availability);
    }

    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    @ConditionalOnBooleanProperty(name = "management.health.consort.enabled", matchIfMissing = true)
    Readiness consortReadiness(ObjectProvider<Groups> groups) {
        return new Readiness(SingletonSupplier.of(groups::getObject));
    }

    @Bean
    static JsonFallback consortJsonFallback(BeanFactory beans) {
        return new JsonFallback(beans);
    }

    @Bean
    Candidates consortCandidates(ConfigurableApplicationContext context, ConsortProperties properties) {
        return new Candidates(context, properties.leaderTimeout());
    }

    @Bean
    static IfLeaderPostProcessor consortIfLeaderPostProcessor(ObjectProvider<Candidates> candidates) {
        return new IfLeaderPostProcessor(candidates);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    static class SpringIntegration {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        ConsortLockRegistry consortLockRegistry(Group group) {
            return new ConsortLockRegistry(group);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    static class ShedLock {
        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        ConsortLockProvider consortLockProvider(Group group) {
            return new ConsortLockProvider(group);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Micrometer {
        @Bean
        MeterBinder consortMetrics(Groups groups) {
            return registry -> groups.all().forEach(group -> new ConsortMetrics(group).bindTo(registry));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebEndpoint.class)
    static class Actuator {
        @Bean
        ConsortEndpoint consortEndpoint(Groups groups, ConsortProperties properties) {
            return new ConsortEndpoint(groups, properties.actuatorTokens());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    @ConditionalOnBooleanProperty(name = "management.health.consort.enabled", matchIfMissing = true)
    static class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "consortHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator consortHealthIndicator(Groups groups) {
            return () -> org.springframework.boot.actuate.health.Health.status(groups.status())
                    .withDetails(groups.details())
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnBooleanProperty(name = "management.health.consort.enabled", matchIfMissing = true)
    static class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = "consortHealthIndicator")
        HealthIndicator consortHealthIndicator(Groups groups) {
            return () ->
                    Health.status(groups.status()).withDetails(groups.details()).build();
        }
    }
}
