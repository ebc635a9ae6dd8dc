// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Times each call of the library, in the process and remotely, and beside SOFAJRaft. Begin with {@link io.jangada.benchmarks.calls.Calls}. */
@NullMarked
package io.jangada.benchmarks.calls;

import org.jspecify.annotations.NullMarked;
