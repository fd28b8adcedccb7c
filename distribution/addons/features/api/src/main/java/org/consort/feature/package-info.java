/**
 * Deploys OSGi features to all members of a group, or to none. A feature is a JSON document with bundles and
 * configurations, as the OSGi Feature Service Specification (Compendium 8, chapter 159) defines it.
 *
 * <p>Start with {@link org.consort.feature.Features}. All types in this package may be used from any thread, except
 * builders.
 */
@Export
@Version("0.2.0")
@NullMarked
@Provisional
package org.consort.feature;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
