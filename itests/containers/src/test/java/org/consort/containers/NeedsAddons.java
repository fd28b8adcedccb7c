package org.consort.containers;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.condition.EnabledIf;

/** Skips a test if {@code distribution/addons} has been deleted. */
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf("org.consort.containers.ConsortScript#hasAddons")
public @interface NeedsAddons {}
