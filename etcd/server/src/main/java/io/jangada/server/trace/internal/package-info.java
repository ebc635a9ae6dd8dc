/**
 * Keeps the timelines, with their errors and the steps of all members. This is no API, and may change in any release.
 *
 * <p>Layer: shared.
 */
@NullMarked
package io.jangada.server.trace.internal;

import org.jspecify.annotations.NullMarked;
