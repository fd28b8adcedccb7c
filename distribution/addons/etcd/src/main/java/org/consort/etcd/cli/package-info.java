/** The command {@code consort etcd}. Only the launcher loads this package; a container never does. */
@NullMarked
package org.consort.etcd.cli;

import org.jspecify.annotations.NullMarked;
