/**
 * The default encoding of values in services and objects. Read {@link org.consort.models.encoding.PlainEncoding} first.
 * Thread-safe.
 */
@NullMarked
package org.consort.models.encoding;

import org.jspecify.annotations.NullMarked;
