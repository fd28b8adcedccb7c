/**
 * Distributed shared memory: named regions of bytes, replicated at every member, read and written in modes that are
 * chosen for each access. The terms are those of {@link java.lang.invoke.VarHandle}: plain, acquire and release,
 * volatile, compare-and-set and so on.
 *
 * <p>Start with {@link org.consort.memory.Memory}, then {@link org.consort.memory.Session}. Callbacks run on the
 * group's callback thread.
 */
@Export
@Version("0.1.0")
@NullMarked
package org.consort.memory;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
