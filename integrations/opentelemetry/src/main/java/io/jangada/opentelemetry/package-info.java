// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Spans of OpenTelemetry around proposals and reads. */
@NullMarked
package io.jangada.opentelemetry;

import org.jspecify.annotations.NullMarked;
