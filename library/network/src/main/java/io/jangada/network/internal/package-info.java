// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Parts of the network that Jangada's own modules share. It is not API, and may change in any release. */
@NullMarked
package io.jangada.network.internal;

import org.jspecify.annotations.NullMarked;
