/**
 * Connects a group's models to the host: the API objects that users hold, and the state machines behind them. An API
 * object stays valid when the member rejoins or the model's bundle is updated.
 *
 * <p>Read {@link org.consort.host.kernel.models.GroupModels} first, then
 * {@link org.consort.host.kernel.models.MemberModels}.
 */
@NullMarked
package org.consort.host.kernel.models;

import org.jspecify.annotations.NullMarked;
