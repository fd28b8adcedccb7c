/**
 * Types that all kinds of modules use: reference-counted memory, frames that are composed without copying, and settings
 * with helpful error messages. All of this must be used on the group's thread, unless the documentation of a type
 * states otherwise.
 *
 * <p>Start with {@link org.consort.spi.Slab}.
 */
@Export
@Version("0.2.0")
@NullMarked
package org.consort.spi;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
