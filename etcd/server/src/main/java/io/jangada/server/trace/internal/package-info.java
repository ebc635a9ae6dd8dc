/**
 * Stores request timelines, including errors and every member's steps. This is no API, and may change in any release.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.trace.internal;

import org.jspecify.annotations.NullMarked;
