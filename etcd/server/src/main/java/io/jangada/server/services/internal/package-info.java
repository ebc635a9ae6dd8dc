// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The code behind the public service classes, with one subpackage per responsibility. This package only helps the services to respond. */
@NullMarked
package io.jangada.server.services.internal;

import org.jspecify.annotations.NullMarked;
