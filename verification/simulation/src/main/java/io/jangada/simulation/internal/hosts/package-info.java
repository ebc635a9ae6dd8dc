// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The kit for runs with hosts of the library: machines, links and groups. Each message and each applied command passes the checks of its
 * group's {@code History}. So a run consists only of its steps, and of the outcomes that it expects.
 */
@NullMarked
package io.jangada.simulation.internal.hosts;

import org.jspecify.annotations.NullMarked;
