// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.server.internal.cluster.Origin;

/**
 * A member of an earlier cluster with the same cluster ID. It may come back at any time. Immutable.
 *
 * @param id the member's ID, which a member of the current cluster may also have
 * @param origin the origin stored in the member's data directory
 */
public record OldMember(long id, Origin origin) {}
