// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** What the server adds to the TCP network. It is not API, and may change in any release. */
@NullMarked
package io.jangada.network.tcp.internal;

import org.jspecify.annotations.NullMarked;
