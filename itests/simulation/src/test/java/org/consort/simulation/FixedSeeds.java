package org.consort.simulation;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.stream.Stream;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** A test that runs once for each of the {@linkplain Seeds#chunks chunks} of this many seeds. */
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@ArgumentsSource(FixedSeeds.Chunks.class)
@interface FixedSeeds {
    int value();

    final class Chunks extends AnnotationBasedArgumentsProvider<FixedSeeds> {
        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, FixedSeeds seeds) {
            return Seeds.chunks(seeds.value()).map(Arguments::of);
        }
    }
}
