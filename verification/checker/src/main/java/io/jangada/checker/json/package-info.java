/**
 * Histories as lines of JSON; verification/checker/README.md describes the format. Nothing outside this package knows the
 * JSON library.
 */
@NullMarked
package io.jangada.checker.json;

import org.jspecify.annotations.NullMarked;
