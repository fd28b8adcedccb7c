/**
 * Connects a group's models to the host: the API objects that users hold, and the state machines behind them. An API
 * object stays valid when the member rejoins or the model's bundle is updated.
 *
 * <p>Read {@link org.consort.host.models.GroupModels} first, then {@link org.consort.host.models.MemberModels}.
 */
@NullMarked
package org.consort.host.models;

import org.jspecify.annotations.NullMarked;
