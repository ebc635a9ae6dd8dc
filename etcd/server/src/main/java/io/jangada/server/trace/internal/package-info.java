/**
 * Stores request timelines, including errors and every member's steps. It is not API, and may change in any release.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.trace.internal;

import org.jspecify.annotations.NullMarked;
