// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The random load test (verification/README.md). Start with {@link io.jangada.cli.overload.LoadRun}. */
@NullMarked
package io.jangada.cli.overload;

import org.jspecify.annotations.NullMarked;
