/**
 * The interface between the proxy of a service and the model that implements {@link org.consort.service.Services}.
 * Applications do not use this package.
 *
 * <p>Start with {@link org.consort.spi.service.ServiceInvoker}.
 *
 * <p>This package is {@linkplain org.consort.Provisional provisional}.
 */
@Export
@Version("0.2.0")
@NullMarked
@Provisional
package org.consort.spi.service;

import org.consort.Provisional;
import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
