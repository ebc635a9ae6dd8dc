/** Plain HTTP for processes that run no member. */
@NullMarked
package io.jangada.cli.internal.http;

import org.jspecify.annotations.NullMarked;
