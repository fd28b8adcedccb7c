/**
 * The interface between a {@link org.consort.memory.Session} and the model that implements
 * {@link org.consort.memory.Memory}. Applications do not use this package.
 *
 * <p>Start with {@link org.consort.spi.memory.MemoryBackend}.
 *
 * <p>This package is {@linkplain org.consort.Provisional provisional}.
 */
@Export
@Version("0.2.0")
@NullMarked
@Provisional
package org.consort.spi.memory;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
