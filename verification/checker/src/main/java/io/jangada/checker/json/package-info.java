/**
 * Histories as lines of JSON; verification/checker/README.md describes the format. Nothing outside of this room knows the
 * JSON library.
 */
@NullMarked
package io.jangada.checker.json;

import org.jspecify.annotations.NullMarked;
