// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** What the runs share: the trace, the rare points, and a member's loops and files. */
@NullMarked
package io.jangada.simulation.internal.kit;

import org.jspecify.annotations.NullMarked;
