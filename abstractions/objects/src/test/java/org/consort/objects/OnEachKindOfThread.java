package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.consort.spi.service.Invocation;
import org.consort.testkit.sim.Seeds;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.ClassTemplate;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Runs the tests of a class, and their {@link Caller}s, once on each {@link ThreadKind}. The default test tier uses
 * only the two kinds that differ most from a plain thread: common pool threads and virtual threads.
 */
@Retention(RetentionPolicy.RUNTIME)
@ClassTemplate
@ExtendWith(OnEachKindOfThread.Provider.class)
@interface OnEachKindOfThread {

    final class Provider implements ClassTemplateInvocationContextProvider {

        @Override
        public boolean supportsClassTemplate(ExtensionContext context) {
            return true;
        }

        @Override
        public Stream<Run> provideClassTemplateInvocationContexts(ExtensionContext context) {
            boolean isFull = Seeds.scaled(2) > 1;
            return ThreadKind.available().stream()
                    .filter(kind -> isFull || kind == ThreadKind.COMMON_POOL || kind == ThreadKind.VIRTUAL)
                    .map(Run::new);
        }
    }

    record Run(ThreadKind kind) implements ClassTemplateInvocationContext, InvocationInterceptor {

        @Override
        public String getDisplayName(int index) {
            return kind.name();
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(this);
        }

        @Override
        public void interceptTestMethod(
                Invocation<@Nullable Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
                throws Throwable {
            try {
                Caller.start(kind, () -> {
                            try {
                                test.proceed();
                                return true;
                            } catch (Throwable e) {
                                throw new CompletionException(e);
                            }
                        })
                        .result()
                        .get();
            } catch (ExecutionException e) {
                throw requireNonNull(e.getCause());
            }
        }
    }
}
