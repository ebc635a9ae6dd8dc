/** Finds members whose data differs from the other members'. Server loop and apply loop. */
@NullMarked
package io.jangada.server.corruption;

import org.jspecify.annotations.NullMarked;
