// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Tests of the tool that runs clusters under faults. They use one thread, except where sockets are served. */
@NullMarked
package io.jangada.proof.torture;

import org.jspecify.annotations.NullMarked;
