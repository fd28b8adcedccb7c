package org.consort.spring.boot;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Wraps beans that have {@link IfLeader} methods in a proxy, whether or not the application has enabled AOP. */
final class IfLeaderPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {

    private static final long serialVersionUID = 1L;

    private final transient SingletonSupplier<Candidates> candidates;
    private final transient Map<Class<?>, Map<Method, Leader>> leaderMethods = new ConcurrentHashMap<>();

    IfLeaderPostProcessor(ObjectProvider<Candidates> provider) {
        candidates = SingletonSupplier.of(provider::getObject);
        MethodInterceptor interceptor = invocation -> {
            candidates.obtain().callIfLeader(targetMethod(invocation), invocation);
            return null;
        };
        advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, IfLeader.class, true), interceptor);
        setProxyTargetClass(true);
        // Order this advice outside @Transactional, so that the commit is part of the guarded call, but inside @Async,
        // so that it runs on the thread that executes the method.
        setBeforeExistingAdvisors(true);
        setOrder(LOWEST_PRECEDENCE - 1);
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        leaderMethods
                .computeIfAbsent(ClassUtils.getUserClass(bean), type -> Candidates.annotatedMethods(type, Leader.class))
                .forEach((method, election) -> candidates.obtain().checkKnown(method, election));
        return bean;
    }

    private static Method targetMethod(MethodInvocation invocation) {
        Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(invocation.getThis()));
        return AopUtils.getMostSpecificMethod(invocation.getMethod(), type);
    }

    /**
     * Returns true if the type has {@code @IfLeader} methods. Throws if the proxy cannot intercept one of them, because
     * that method would run on every instance.
     */
    @Override
    protected boolean isEligible(Class<?> type) {
        Set<Method> methods = Candidates.annotatedMethods(type, IfLeader.class).keySet();
        for (Method method : methods) {
            if (method.getReturnType() != void.class || !isOverridable(method, type)) {
                throw new IllegalStateException("@IfLeader " + method + " must return void, and a subclass of "
                        + type.getName() + " must be able to override it");
            } else if (Candidates.isLifecycleCallback(method, type)) {
                throw new IllegalStateException("@IfLeader " + method
                        + " is a lifecycle callback, which would run on every instance: use only @Leader");
            }
        }
        return !methods.isEmpty();
    }

    private static boolean isOverridable(Method method, Class<?> type) {
        boolean isInherited = (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                || method.getDeclaringClass().getPackageName().equals(type.getPackageName());
        return isInherited && (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) == 0;
    }
}
