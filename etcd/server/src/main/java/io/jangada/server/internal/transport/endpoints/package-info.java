// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The HTTP paths other than the JSON API: probes, metrics and the console. {@code HttpSite} gives each endpoint its path. */
@NullMarked
package io.jangada.server.internal.transport.endpoints;

import org.jspecify.annotations.NullMarked;
