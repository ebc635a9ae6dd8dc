/** Checks the laws of ARCHITECTURE.md against the compiled classes of every module. */
@NullMarked
package io.jangada.archtest;

import org.jspecify.annotations.NullMarked;
