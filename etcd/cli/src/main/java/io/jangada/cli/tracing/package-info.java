/** Distributed tracing: sends the timelines of a member's calls to an OpenTelemetry collector. */
@NullMarked
package io.jangada.cli.tracing;

import org.jspecify.annotations.NullMarked;
