/**
 * The data replication algorithms that come with Consort: {@code active} and {@code hot-standby}. They depend only on
 * {@code org.consort.spi.replication}. Called on the group's thread.
 */
@NullMarked
package org.consort.services.replication;

import org.jspecify.annotations.NullMarked;
