/** The results of checking a history. Immutable values. */
@NullMarked
package io.jangada.checker;

import org.jspecify.annotations.NullMarked;
