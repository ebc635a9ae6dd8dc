/** Installs and starts each package as a user would. */
@NullMarked
package io.jangada.packages;

import org.jspecify.annotations.NullMarked;
