/**
 * The interface between the model that decides which features a group runs, and the OSGi framework that runs them at
 * one node. Applications do not use this package.
 *
 * <p>Start with {@link org.consort.spi.feature.FeatureRuntime}.
 */
@Export
@Version("0.1.0")
@NullMarked
@Provisional
package org.consort.spi.feature;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
