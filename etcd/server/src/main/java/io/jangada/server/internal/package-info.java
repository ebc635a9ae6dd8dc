// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Parts of the server that Jangada's own modules share. This is no API, and may change in any release. */
@NullMarked
package io.jangada.server.internal;

import org.jspecify.annotations.NullMarked;
