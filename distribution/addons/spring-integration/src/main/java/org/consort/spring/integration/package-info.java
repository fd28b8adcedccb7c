/** The locks of a group for Spring Integration 6.5 and 7. */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.spring.integration;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
